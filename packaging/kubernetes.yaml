# One twg with a read-only root. Its pipeline file needs an "admin {}" block for the
# probes. docs/install.md says how to use this.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: twg
spec:
  serviceName: twg
  replicas: 1
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: twg}
  template:
    metadata:
      labels: {app: twg}
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: twg
          image: registry.example.com/twg:0.1.0
          envFrom:
            - secretRef: {name: twg, optional: true}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          resources:
            limits: {memory: 3Gi} # at least what "twg plan" prints
          # Asked from inside: on any address but loopback, twg demands a token.
          livenessProbe:
            exec: {command: [wget, -q, -O, "-", "http://127.0.0.1:9464/live"]}
            initialDelaySeconds: 15
            timeoutSeconds: 5
          readinessProbe:
            exec: {command: [wget, -q, -O, "-", "http://127.0.0.1:9464/ready"]}
            timeoutSeconds: 5
          volumeMounts:
            - {name: pipeline, mountPath: /etc/twg, readOnly: true}
            - {name: data, mountPath: /var/lib/twg}
            - {name: sockets, mountPath: /tmp}
      volumes:
        - name: pipeline
          configMap: {name: twg}
        - name: sockets
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 50Gi}

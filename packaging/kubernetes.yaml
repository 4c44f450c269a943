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
            requests: {cpu: 500m} # without it, twg gets the least share of a busy node
            limits: {memory: 3Gi} # at least what "twg plan" prints
          # Asked from inside, since httpGet cannot take a token from a secret. Without
          # "-Y off", wget would ask http_proxy, whatever no_proxy says.
          livenessProbe:
            exec:
              command:
                - sh
                - -c
                - 'exec wget -qO- -Y off --header "Authorization: Bearer $TWG_ADMIN_TOKEN" http://127.0.0.1:9464/live'
            initialDelaySeconds: 15
            timeoutSeconds: 5
          readinessProbe:
            exec:
              command:
                - sh
                - -c
                - 'exec wget -qO- -Y off --header "Authorization: Bearer $TWG_ADMIN_TOKEN" http://127.0.0.1:9464/ready'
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

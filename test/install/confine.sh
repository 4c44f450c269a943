# Runs a command that can write to its working directory and to $DATA, and nowhere
# else. It is started by unshare, in a mount namespace of its own.
set -eu
state=$PWD
mount --bind "$state" "$state"
mount --bind "$DATA" "$DATA"
for dir in / /tmp /var/tmp /dev/shm "$(dirname "$state")"; do
  mount -o remount,bind,ro "$(findmnt -nfo TARGET -T "$dir")"
  [ ! -w "$dir" ] || { echo "$dir is still writable" >&2; exit 1; }
done
cd "$state"
exec setpriv --inh-caps=-all --ambient-caps=-all --no-new-privs "$@"

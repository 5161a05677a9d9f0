#!/usr/bin/env bash
# Runs a command as if the packages unpacked in DIRECTORY were installed: with_servers.sh DIRECTORY COMMAND...
#
# Servers and their shipped targets use absolute paths. So the command gets a private mount namespace, in which /usr also
# has the unpacked files, and the servers' accounts exist. The rest of the machine sees no change.
set -euo pipefail
if [ "$1" != --inside ]; then
  [ -d "$1/usr" ] || exec "${@:2}"  # nothing was unpacked
  user=()
  [ "$(id -u)" -eq 0 ] || user=(--map-root-user --map-auto)  # sshd needs more than one user
  exec unshare "${user[@]}" --mount "$0" --inside "$@"
fi
cd "$2"
cp /etc/passwd /etc/group .
id=64000
for account in postgres sshd; do
  id=$((id + 1))
  grep -q "^$account:" passwd || echo "$account:x:$id:$id::/nonexistent:/usr/sbin/nologin" >>passwd
  grep -q "^$account:" group || echo "$account:x:$id:" >>group
done
for daemon in usr/sbin/*-wlm; do  # Slurm's installation would create these links
  [ ! -e "$daemon" ] || ln -sf "${daemon##*/}" "${daemon%-wlm}"
done
mount --bind passwd /etc/passwd
mount --bind group /etc/group
mount -t overlay overlay -o lowerdir=/usr:usr /usr
cd "$OLDPWD"
exec "${@:3}"

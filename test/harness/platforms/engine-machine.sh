#!/bin/sh
# A Docker Engine on a machine of its own: `engine-machine.sh DIRECTORY desktop|linux [SET_UP]`, run in new namespaces.
# It stops when its input closes. A line of input restarts the engine, which stops all containers.
set -u
directory=$1 kind=$2
. "${0%/*}/../../../tools/engine.sh"
eval "${3:-}"
mount -t tmpfs -o mode=755 tmpfs /run || exit 1
# The engine gives containers its machine's resolvers. This one is in the namespace's own network.
echo 'nameserver 192.168.77.2' > /run/resolv.conf && mount --bind /run/resolv.conf /etc/resolv.conf || exit 1
busybox ip link add outside type bridge
busybox ip address add 192.168.77.2/24 dev outside
busybox ip link set outside up
if [ "$kind" = desktop ]; then
  # Its socket is also in the usual place, it sees none of the user's files, and its mounts do not propagate.
  mount --make-rprivate /
  busybox hostname engine-vm
  mount -t tmpfs tmpfs "$directory/home" || exit 1
  set -- -H unix:///var/run/docker.sock
else
  mount --make-rshared /
  set --
fi
end_engine() {
  kill "$dockerd"; wait "$dockerd"
  kill "$containerd"; wait "$containerd"
}
while start_engine "$directory" --group "$TROUPE_DOCKER_GROUP" "$@" > /dev/null; do
  echo started
  read -r _
  ended=$?
  end_engine
  [ $ended = 0 ] || exit 0
done

#!/bin/sh
# Installs Troupe, and Debian's packages that `troupe init`, `troupe join` and Ingresses look for, on a machine without a network. They lie behind this script.
set -eu
if [ "$(id -u)" != 0 ]; then echo "$0: only root can install packages: run it with sudo" >&2; exit 1; fi
# Each package with a program that shows it to be there, also where it came by another package: docker.io would remove docker-ce.
servers='redis-server:redis-server nats-server:nats-server etcd-server:etcd haproxy:haproxy'
engine='docker.io:dockerd iptables:iptables busybox-static:busybox iproute2:ip nftables:nft ipvsadm:ipvsadm'
PATH=$PATH:/usr/sbin:/sbin
folder=$(mktemp -d /var/tmp/troupe.XXXXXX)
policy=/usr/sbin/policy-rc.d
made=
trap 'rm -rf "$folder" $made' EXIT
trap 'exit 1' HUP INT TERM # Debian's shell runs no trap for EXIT where a signal ends it.
mkdir -p "$folder/lists/partial" "$folder/cache/archives/partial" && chmod 755 "$folder" # apt reads there as a user of its own.
tail -n +@LINE@ "$0" | tar -x --no-same-owner -C "$folder"

# Debian would start each server with settings of its own. What the machine has already stays as it is.
if [ ! -e $policy ]; then made=$policy; printf '#!/bin/sh\nexit 101\n' > $policy; chmod 755 $policy; fi
missing_of() {
  for one in $1; do command -v "${one#*:}" > /dev/null || echo "${one%:*}"; done
}
missing=$(missing_of "$servers")

echo "deb [trusted=yes] file:$folder ./" > "$folder/sources.list"
apt() {
  DEBIAN_FRONTEND=noninteractive apt-get -q -o Dir::Etc::SourceList="$folder/sources.list" -o Dir::Etc::SourceParts=/dev/null \
    -o Dir::State::Lists="$folder/lists" -o Dir::Cache="$folder/cache" -o APT::Sandbox::User=root "$@"
}
apt update
# shellcheck disable=SC2046,SC2086 # Several names.
apt install -y --reinstall --no-install-recommends --no-remove troupe $(missing_of "$engine") $missing
if [ -d /run/systemd/system ]; then
  for name in $missing; do systemctl disable "$(echo "$name" | sed s/etcd-server/etcd/)"; done
fi
exit # What follows is the archive.

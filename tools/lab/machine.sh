#!/bin/sh
# One lab machine, with its own network, PID, mount and UTS namespaces. The LAB_* variables configure it
# (lab-machine.ts). Killing its first process simulates a power failure. A line on standard input powers it on again.
# When standard input closes, the machine and its files are removed.
set -eu
. "$LAB_ROOT/tools/engine.sh"

# Runs outside the machine. Prints `off` when the machine stops; the machine prints `on` and the pid of its init.
supply_power() {
  # Held while any process of the machine runs, so that a later lab can recognize an abandoned machine's files.
  exec 9< "$LAB_FOLDER"
  flock -s 9
  until unshare --net --uts --mount sh "$0" plug_in 2>> "$LAB_FOLDER/log"; do
    # Unclosed connections keep the network namespace for minutes, and its kernel would go on answering.
    in_lab ip link delete "$LAB_NAME" 2> /dev/null || :
    remove_cgroups
    (echo off) || : # The reader may have exited.
    read -r _ || break
  done
  remove_traces
}

remove_traces() {
  remove_cgroups
  rm -rf "$LAB_FOLDER"
  rmdir "${LAB_FOLDER%/*}" 2> /dev/null || : # Other machines may still use it.
}

# The kernel keeps the cgroups of containers that were killed with their engine.
remove_cgroups() {
  lab=${LAB_FOLDER%/*}
  set -- -path "*/${lab##*/}-${LAB_FOLDER##*/}" -o -path "*/${lab##*/}-${LAB_FOLDER##*/}/*" # A kubelet's containers.
  for container in $(names_in docker/containers); do set -- "$@" -o -name "$container"; done
  for uid in $(names_in node/pods) $(names_in disk/var/lib/troupe-machine/node/pods); do
    set -- "$@" -o -name "pod$uid" -o -path "*/pod$uid/*"
  done
  find /sys/fs/cgroup -depth -type d \( "$@" \) -exec rmdir {} + 2> /dev/null || :
}

names_in() {
  ls "$LAB_FOLDER/$1" 2> /dev/null || :
}

# Runs in the machine's network namespace, but in the outer PID namespace, where the lab's network is found by pid.
plug_in() {
  busybox hostname "$LAB_NAME"
  # Otherwise the machine's processes would find the host's systemd, firewall and Docker Engine.
  mount -t tmpfs tmpfs /run
  mount -t tmpfs tmpfs /dev/shm # libfaketime names its semaphores by process id, which repeats between machines.
  busybox ip link add eth0 type veth
  # The same at each boot, as on a real machine. Otherwise the others' ARP caches would cut it off for up to a minute.
  busybox ip link set eth0 address "$(printf '02:00:%02x:%02x:%02x:%02x' $(echo "$LAB_ADDRESS" | tr . ' '))"
  busybox ip link set veth0 name "$LAB_NAME"
  # The kernel may not yet have removed the previous boot's veth device, which has the same name.
  in_lab ip link delete "$LAB_NAME" 2> /dev/null || :
  busybox ip link set "$LAB_NAME" netns "$LAB_NETWORK"
  in_lab ip link set "$LAB_NAME" master "$(cat "$LAB_FOLDER/bridge" 2> /dev/null || echo "$LAB_BRIDGE")" up
  if [ -n "$LAB_CLOUD_MTU" ]; then
    busybox ip address add "$LAB_ADDRESS/32" dev eth0
    busybox ip link set eth0 mtu "$LAB_CLOUD_MTU" up
    busybox ip route add "$LAB_ROUTER/32" dev eth0
  else
    busybox ip address add "$LAB_ADDRESS/24" dev eth0
    busybox ip link set eth0 up
    busybox ip -6 address add "$LAB_ADDRESS6/64" dev eth0 2> /dev/null || : # Some kernels have no IPv6.
  fi
  busybox ip route add default via "$LAB_ROUTER"
  exec unshare --pid --fork --kill-child sh "$0" boot
}

in_lab() {
  nsenter "--net=/proc/$LAB_NETWORK/ns/net" busybox "$@"
}

# The machine's first process.
boot() {
  read -r pid _ < /proc/self/stat # This /proc still shows the pids of the outer namespace.
  mount -t proc proc /proc
  "$LAB_PROGRAMS" >> "$LAB_FOLDER/log" 2>&1
  echo "on $pid"
  # A shell reaps orphans, such as the shims of exited containers, only while it waits.
  exec 7<&0
  while read -r _; do :; done <&7 &
  wait $!
}

run_control_plane() {
  busybox ip link set lo up
  store=redis://127.0.0.1:6379
  mkdir -p "$LAB_FOLDER/redis"
  "$LAB_NATS" -a 0.0.0.0 -p 4222 &
  "$LAB_REDIS" --dir "$LAB_FOLDER/redis" --bind 127.0.0.1 --appendonly yes --appendfsync always --save '' &
  troupe host --bus "$LAB_BUS" --store $store --data "$LAB_FOLDER/host" --load-balancer-pool "$LAB_BALANCERS" &
  export TROUPE_READY_FD=8
  troupe gateway --bus "$LAB_BUS" --store $store --data "$LAB_FOLDER/gateway" --api "0.0.0.0:$LAB_API_PORT" \
    ${LAB_SERVICES:+--service-cidr "$LAB_SERVICES"} 8>> "$LAB_FOLDER/ready" &
}

run_node() {
  if [ -n "$LAB_NEWER_ROOT" ]; then mount -t overlay overlay /usr -o "lowerdir=$LAB_NEWER_ROOT/usr:/usr"; fi
  for directory in $LAB_PRIVATE; do
    mkdir -p "$LAB_FOLDER/disk$directory" "$LAB_FOLDER/overlay$directory"
    chmod --reference="$directory" "$LAB_FOLDER/disk$directory"
    mount -t overlay overlay "$directory" \
      -o "lowerdir=$directory,upperdir=$LAB_FOLDER/disk$directory,workdir=$LAB_FOLDER/overlay$directory"
  done
  if [ -n "$LAB_RESOLVER" ]; then
    echo "nameserver $LAB_RESOLVER" > "$LAB_FOLDER/resolv.conf"
    # With systemd-resolved, the file is a link into /run, which is empty here.
    target=$(realpath -m /etc/resolv.conf)
    case $target in /run/*) install -D /dev/null "$target" ;; esac
    mount --bind "$LAB_FOLDER/resolv.conf" "$target"
  fi
  mount --make-rshared / # As systemd does. Mount propagation needs it.
  if [ "$LAB_RUNTIME" = docker ]; then
    start_engine "$LAB_FOLDER" -H unix:///run/docker.sock --exec-opt native.cgroupdriver=cgroupfs
    export DOCKER_HOST="unix://$LAB_FOLDER/docker.sock"
  else
    busybox ip link set lo up
    mount -t tmpfs tmpfs /var/log
  fi
  export TROUPE_READY_FD=8
  until troupe node --bus "$LAB_BUS" --runtime "$LAB_RUNTIME" --data "$LAB_FOLDER/node" \
    ${LAB_KUBELET_PORT:+--kubelet-port "$LAB_KUBELET_PORT"} \
    ${LAB_DNS_UPSTREAM:+--dns-upstream "$LAB_DNS_UPSTREAM"} 8>> "$LAB_FOLDER/ready"; do sleep 1; done &
}

# A fresh machine, with the servers' binaries but no Troupe installation. Its /etc and /var/lib are private and survive
# power failures.
run_bare() {
  disk=$LAB_FOLDER/disk
  [ -e "$disk" ] || { mkdir -p "$disk/var/lib" && cp -a /etc "$disk/etc"; }
  mount --bind "$disk/etc" /etc
  mount --bind "$disk/var/lib" /var/lib
  # A scenario that fills the disk gives the machine a small one.
  if [ -e "$LAB_FOLDER/disk.img" ]; then mount -o loop "$LAB_FOLDER/disk.img" /var/lib; fi
  # A node with containerd writes there.
  if [ "${LAB_OWN_LOGS:-}" = yes ]; then mount -t tmpfs tmpfs /var/log; fi
  # All machines share the kernel's boot ID, so a scenario may give one another for its next boot.
  if [ -e "$LAB_FOLDER/boot-id" ]; then mount --bind "$LAB_FOLDER/boot-id" /proc/sys/kernel/random/boot_id; fi
  # All machines see the host's /sys, so a scenario may give one its own serial number.
  if [ -e "$LAB_FOLDER/serial-number" ]; then
    mount -t tmpfs tmpfs /sys/firmware
    mkdir -p /sys/firmware/devicetree/base && cp "$LAB_FOLDER/serial-number" /sys/firmware/devicetree/base
  fi
  busybox ip link set lo up
  until busybox ifconfig eth0 | grep -q RUNNING; do sleep 0.1; done # Link detection takes up to a second.
  if [ "$LAB_ENGINE" = yes ]; then
    start_engine "$LAB_FOLDER" -H unix:///run/docker.sock --exec-opt native.cgroupdriver=cgroupfs
    export DOCKER_HOST="unix://$LAB_FOLDER/docker.sock"
  fi
  # What a service manager does at boot.
  if [ -e /etc/troupe/fleet.json ]; then troupe run & fi
  if [ -L /etc/systemd/system/multi-user.target.wants/troupe-enrolment.service ]; then
    $(sed -n 's/^ExecStart=//p' /etc/systemd/system/troupe-enrolment.service) &
  fi
  echo "$LAB_NAME is up"
  echo '{"event":"ready"}' >> "$LAB_FOLDER/ready"
}

troupe() {
  read -r flags < "$LAB_ROOT/cli/node-flags"
  # shellcheck disable=SC2086 # Several flags.
  "$LAB_NODE" $flags "$LAB_ROOT/build/bundle/main.js" "$@"
}

"${1:-supply_power}"

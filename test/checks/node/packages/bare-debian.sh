#!/bin/sh
# A Debian with systemd in namespaces of its own, with a network that leads nowhere: `bare-debian.sh ROOT DISK`. What is written there goes to the folder DISK, and ROOT stays as it is.
# Says the number of its first process. It is on until that or this one ends.
set -eu
root=$1 disk=$2
cgroups=/sys/fs/cgroup
if [ -d $cgroups/unified ]; then cgroups=$cgroups/unified; fi

if [ "${3:-}" != inside ]; then
  own=$cgroups/troupe-$$
  mkdir "$own"
  echo $$ > "$own/cgroup.procs"
  trap 'echo $$ > $cgroups/cgroup.procs; find "$own" -depth -type d -exec rmdir {} +' EXIT
  unshare --mount --uts --ipc --net --pid --cgroup --fork --kill-child sh "$0" "$root" "$disk" inside
  exit
fi

read -r pid _ < /proc/self/stat # This /proc still counts as the outside does.
busybox ip link add eth0 type veth
busybox ip address add 10.250.0.1/24 dev eth0
busybox ip link set eth0 up
busybox ip link set veth0 up
busybox hostname m1
mkdir -p "$disk/changes" "$disk/work" "$disk/root"
mount -t overlay -o "lowerdir=$root,upperdir=$disk/changes,workdir=$disk/work" overlay "$disk/root"
cd "$disk/root"
# On an overlay Docker would copy a whole image for each container.
mkdir -p "$disk/docker" var/lib/docker
mount --bind "$disk/docker" var/lib/docker
mount -t proc proc proc
mount -t sysfs sysfs sys
mount -t cgroup2 cgroup sys/fs/cgroup
for name in run dev; do mount -t tmpfs -o mode=755 tmpfs $name; done
mount -t tmpfs tmpfs tmp
mkdir dev/pts dev/shm
mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
for device in null:3 zero:5 full:7 random:8 urandom:9; do mknod -m 666 "dev/${device%:*}" c 1 "${device#*:}"; done
mknod -m 666 dev/tty c 5 0
: > dev/console
echo m1 > etc/hostname
echo "127.0.0.1 localhost m1" > etc/hosts
pivot_root . mnt
echo "on $pid"
exec env -i container=troupe PATH=/usr/sbin:/usr/bin chroot . sh -c 'umount -l /mnt; mount --make-rshared /; exec /lib/systemd/systemd > /dev/console 2>&1'

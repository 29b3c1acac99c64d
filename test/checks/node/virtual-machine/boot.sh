# What the virtual machine does instead of Debian's start: the folder $1 has modules for its kernel, and the command that it is there for.
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t cgroup2 cgroup /sys/fs/cgroup
mkdir -p /dev/pts /dev/shm /usr/lib/modules
mount -t devpts pts /dev/pts
for folder in /run /tmp /var/tmp /dev/shm; do mount -t tmpfs memory $folder; done
mount --bind "$1/lib/modules" /usr/lib/modules
export PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root
busybox ip link set lo up
# Servers that nobody wants on the machine outside. Debian's /sbin and /lib are links, which must stay.
if [ -d "$1/inside" ]; then tar -C "$1/inside" -c . | tar -C / -x --keep-directory-symlink; fi
# Otherwise programs that have a deadline wait for them.
for name in nft_chain_nat nft_ct nft_nat nft_masq nft_numgen nft_fib_inet nft_reject_inet ip_vs_rr veth; do modprobe $name; done
sh "$1/command.sh"
echo "The command ended with $?."
busybox poweroff -f

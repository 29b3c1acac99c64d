# `arm64.sh ROOT QEMU`, in new user, mount, network and PID namespaces.
set -eu
root=$1 qemu=$2
# Outside a user namespace, the handler would apply to the whole machine.
grep -Eq '^ *0 +0 +1$' /proc/self/uid_map
handlers=$root/handlers
mkdir "$handlers"
mount -t binfmt_misc none "$handlers"
# The header of a 64-bit ELF file whose machine is 0xb7. With F, the kernel opens QEMU now, outside the chroot.
magic='\x7fELF\x02\x01\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x02\x00\xb7\x00'
mask='\xff\xff\xff\xff\xff\xff\xff\x00\xff\xff\xff\xff\xff\xff\xff\xff\xfe\xff\xff\xff'
printf %s ":arm64:M::$magic:$mask:$qemu:PF" > "$handlers/register"
ip link set lo up
mount -t proc proc "$root/proc"
for device in null zero random urandom; do
  : > "$root/dev/$device"
  mount --bind "/dev/$device" "$root/dev/$device"
done
echo '127.0.0.1 localhost' > "$root/etc/hosts"
echo 'root:x:0:0::/root:/bin/sh' > "$root/etc/passwd"
echo 'root:x:0:' > "$root/etc/group"
: > "$root/var/lib/dpkg/status"
# The processor of a Raspberry Pi 4. The system's packages are only unpacked, so dpkg does not know of them.
env -i PATH=/usr/sbin:/usr/bin HOME=/root QEMU_CPU=cortex-a72 "$(command -v chroot)" "$root" sh -euc '
  dpkg --force-depends --install /troupe.deb 2> /dpkg.log || { cat /dpkg.log; exit 1; }
  [ "$(/usr/lib/troupe/node_modules/troupe/bin/node -p process.arch)" = arm64 ]
  sh -eu /main-job.sh'

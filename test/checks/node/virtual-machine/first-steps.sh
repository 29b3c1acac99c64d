#!/bin/busybox sh
# The first program of the virtual machine: makes its disk of this machine's, with memory above, and goes there. The kernel's command line gives $boot and $folder.
must() { /bin/busybox "$@" || { echo "$* failed"; /bin/busybox poweroff -f; }; }
must mount -t devtmpfs dev /dev
for module in $(must ls /modules); do must insmod "/modules/$module"; done
must mount -t 9p -o ro,trans=virtio,version=9p2000.L,msize=524288,cache=loose machine /machine
must mount -t tmpfs -o size=75% layer /layer
must mkdir /layer/files /layer/work
must mount -t overlay -o lowerdir=/machine,upperdir=/layer/files,workdir=/layer/work disk /disk
must mount --move /dev /disk/dev
exec /bin/busybox switch_root /disk /bin/sh "$boot" "$folder"

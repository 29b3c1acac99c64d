# Turns a root filesystem with Debian's packages into a server that boots. Runs in a chroot; $1 is the kernel's version.
depmod "$1"
echo vm > /etc/hostname
printf '127.0.0.1 localhost\n10.0.2.15 vm\n' > /etc/hosts
: > /etc/resolv.conf
echo 5d0c1b7e3a9f4c62b8e4a7d1f0c39e55 > /etc/machine-id
# The machine has no network from which to fetch recommended packages.
echo 'APT::Install-Recommends "false";' > /etc/apt/apt.conf.d/no-recommends

# QEMU's user network, whose gateway forwards nothing.
cat > /etc/systemd/network/10-wired.network <<END
[Match]
Driver=virtio_net

[Network]
Address=10.0.2.15/24
Gateway=10.0.2.2
IPv6AcceptRA=no
LinkLocalAddressing=no
END

# The test's way in, since SSH costs seconds per connection under emulation. A connection sends a script as one line of
# base64, followed by the script's input.
cat > /usr/local/sbin/test-shell <<'END'
#!/bin/sh
read -r script
HOME=/root sh -euc "$(echo "$script" | base64 -d)" 2>&1
printf '\nexit %s\n' $?
END
chmod +x /usr/local/sbin/test-shell
cat > /etc/systemd/system/test-shell.service <<END
[Service]
ExecStart=/usr/bin/busybox nc -ll -p 2323 -e /usr/local/sbin/test-shell

[Install]
WantedBy=multi-user.target
END

systemctl enable systemd-networkd test-shell
# Troupe disables these when it installs them itself.
systemctl disable redis-server nats-server haproxy
systemctl mask getty.target apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer fstrim.timer ldconfig.service

# `troupe init` with the real apt, whose package lists are empty, and the repository in /srv/repository.
echo 'deb [trusted=yes] file:/srv/repository ./' > /etc/apt/sources.list
rm -rf /var/lib/apt/lists/*

# A package that apt would remove, as it would containerd.io for docker.io.
mkdir -p /tmp/other/DEBIAN
printf 'Package: other\nVersion: 1\nArchitecture: all\nConflicts: nats-server\nMaintainer: -\nDescription: -\n' > /tmp/other/DEBIAN/control
dpkg-deb --build /tmp/other && dpkg --install /tmp/other.deb
if troupe init --runtime simulated 2> /tmp/output; then exit 1; fi
grep 'apt-get would remove other' /tmp/output || { cat /tmp/output; exit 1; }
dpkg --remove other

troupe init --runtime simulated
for unit in redis-server nats-server; do
  [ "$(systemctl is-enabled $unit)" = disabled ]
  [ "$(systemctl is-active $unit)" = inactive ]
done
[ ! -e /usr/sbin/policy-rc.d ]
troupe reset --yes

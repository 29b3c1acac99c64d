# All that `troupe reset` must leave as it was. Logs, caches and what Debian's own programs note of their work are theirs.
find / -xdev \( -path /var/log -o -path /var/cache -o -path /var/lib/systemd -o -name .compile-cache -o -path /var/lib/docker -o -path /var/lib/containerd \) -prune \
  -o -printf 'file %M %u:%g %p %l\n'
find /etc /root /usr/lib/systemd -xdev -type f ! -name '*-' -exec sha256sum {} +
systemctl list-unit-files --no-legend --no-pager
if command -v ip > /dev/null; then
  ip -oneline address | sed 's/valid_lft.*//'
  ip route show table all
  ip rule
  nft --stateless list ruleset
fi
if command -v docker > /dev/null && systemctl is-active docker > /dev/null; then
  docker ps --all --format 'container {{.Names}}'
  docker network ls --format 'network {{.Name}}'
  docker volume ls --format 'volume {{.Name}}'
fi

# `troupe init` with the real dnf and Valkey, on the machine of fedora.sh. At the end, the package is removed.
is_refused() {
  before=$(rpm -qa)
  if troupe init --runtime simulated 2> /tmp/output; then exit 1; fi
  grep "$1" /tmp/output || { cat /tmp/output; exit 1; }
  [ "$(rpm -qa)" = "$before" ]
  [ ! -e /etc/troupe ]
}
publish redis 6.2.7
is_refused 'dnf offers only redis 6.2.7'
publish valkey 8.1.1
publish nats-server 2.9.10
publish other 1 'Conflicts: valkey'
dnf -qy install other
is_refused 'cannot install valkey, nats-server .*conflicts with valkey'
dnf -qy remove other

troupe init --runtime simulated
rpm -q valkey nats-server
for unit in valkey nats-server; do
  [ "$(systemctl is-enabled $unit)" = disabled ]
  [ "$(systemctl is-active $unit)" = inactive ]
done
export KUBECONFIG=/etc/troupe/admin.kubeconfig
echo '{ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "kept" } }' | troupe k apply -f -
troupe backup /root/backup
troupe reset --yes 2>&1 | grep 'valkey, nats-server. Remove them with dnf remove'
troupe restore /root/backup --runtime simulated
troupe k get configmap kept
troupe reset --yes

dnf -qy remove troupe
[ ! -e /usr/lib/troupe ]
[ ! -L /usr/bin/troupe ]
[ -z "$(systemctl list-unit-files --no-legend 'troupe*')" ]

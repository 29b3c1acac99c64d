# The units of deploy/systemd, as docs/install/manual.md says, with all of them on this machine.
systemctl disable --now nats-server redis-server || :
install -d /etc/troupe && install -d -m 700 /etc/troupe/keys
cp /usr/lib/troupe/deploy/systemd/etc/* /etc/troupe/
sed -i 's/10\.0\.0\.1:/127.0.0.1:/' /etc/troupe/troupe.env
troupe permissions --cluster prod --out /etc/troupe/rights --hosts m1 --gateways m1 --nodes m1
cp -r /etc/troupe/rights/nats.d /etc/troupe/rights/redis.d /etc/troupe/
cp -r /etc/troupe/rights/prod/*.m1 /etc/troupe/keys/
units='troupe-redis troupe-nats troupe-host@m1 troupe-gateway@m1 troupe-node@m1'
systemctl enable --now $units
export KUBECONFIG=/var/lib/troupe-gateway-m1/admin.kubeconfig
is_ready() {
  for _ in $(seq 240); do
    if troupe k get nodes 2> /dev/null | grep -q 'm1 *Ready'; then return; fi
    sleep 0.5
  done
  journalctl --no-pager -n 60
  exit 1
}
is_ready
# systemd starts again what ends.
for unit in $units; do kill -9 "$(systemctl show -p MainPID --value $unit)"; done
sleep 2
is_ready
systemctl restart $units
is_ready
systemctl stop $units
for unit in $units; do
  systemctl show -p Id -p Result -p NRestarts -p ExecMainStatus $unit | paste -s
  [ "$(systemctl show -p Result --value $unit)" = success ]
done
systemctl disable $units
rm -r /etc/troupe /var/lib/private/troupe-* /var/lib/troupe-*

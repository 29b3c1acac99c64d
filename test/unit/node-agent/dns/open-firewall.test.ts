import test from 'ava';
import { missingRules } from '../../../../node-agent/dns/open-firewall.js';

const udp = '-d 10.96.0.10/32 -p udp -m udp --dport 53 -j ACCEPT';
const tcp = '-d 10.96.0.10/32 -p tcp -m tcp --dport 53 -j ACCEPT';
const missing = (...lines: readonly string[]) => missingRules(`${lines.join('\n')}\n`, '10.96.0.10');

test('no rules are added on a host without a firewall', (t) => {
  t.deepEqual(missing('-P INPUT ACCEPT'), []);
});

test('only missing rules are added to a firewall', (t) => {
  t.deepEqual(missing('-P INPUT DROP'), [udp, tcp]);
  t.deepEqual(missing('-P INPUT ACCEPT', '-A INPUT -j REJECT'), [udp, tcp]);
  t.deepEqual(missing('-P INPUT DROP', `-A INPUT ${udp}`, '-A INPUT -j ufw-before-input'), [tcp]);
  t.deepEqual(missing('-P INPUT DROP', `-A INPUT ${udp}`, `-A INPUT ${tcp}`), []);
});

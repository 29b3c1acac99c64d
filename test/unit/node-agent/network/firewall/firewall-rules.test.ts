import test from 'ava';
import { parseFilterTable, planChanges } from '../../../../../node-agent/network/firewall/filter-table.js';
import { canonicalRules } from '../../../../../node-agent/network/firewall/firewall-rule.js';
import { ownPolicies } from '../../../../../node-agent/network/firewall/firewalld-firewall.js';
import { ownChains } from '../../../../../node-agent/network/firewall/iptables-chains.js';
import { coveringRanges } from '../../../../../node-agent/network/covering-ranges.js';
import { type NodeNeeds, nodeRules } from '../../../../../node-agent/network/firewall/node-rules.js';

const owner = { mark: 'abcdef0', role: 'node' } as const;
const pods = ['10.208.0.0/24'];
const rulesOf = (needs: NodeNeeds) => canonicalRules(nodeRules({ pods, ...needs }));
const richRules = (needs: NodeNeeds) =>
  ownPolicies(owner, rulesOf(needs)).flatMap(({ rules }) => [...rules.keys()].map((rule) => rule.replaceAll('"', '')));
const plan = (listed: string, needs: NodeNeeds) =>
  planChanges(parseFilterTable(listed), ownChains(owner, rulesOf(needs)), []);
const withIngress = { ingress: [{ address: '0.0.0.0', port: 80 }] };
const jumps = (listed: string) => plan(listed, withIngress).filter((line) => line.includes('-j TROUPE'));

test('under an INPUT policy of DROP, the connections of IPVS are accepted ahead of all rules', (t) => {
  const lines = plan('-P INPUT DROP\n-N ufw-before-input\n-A INPUT -j ufw-before-input', { ipvs: '10.96.0.0/12' });
  t.regex(lines.join('\n'), /^-A TROUPE-abcdef0-PODS -m connmark --mark 0x40000000 .* -j ACCEPT$/m);
  t.true(lines.includes('-I INPUT 1 -j TROUPE-abcdef0-PODS'));
});

test("ports are opened after the administrator's rules, and before whatever stands for the default verdict", (t) => {
  const own = '-P INPUT ACCEPT\n-N ending\n-A ending -j LOG\n-A ending -j DROP\n-A INPUT -s 192.0.2.9/32 -j DROP';
  for (const last of ['-j ufw-after-input', '-j REJECT --reject-with icmp-host-prohibited', '-j ending'])
    t.is(jumps(`${own}\n-A INPUT ${last}`).at(-1), '-I INPUT 3 -j TROUPE-abcdef0-PORTS', last);
  t.is(jumps(own).at(-1), '-A INPUT -j TROUPE-abcdef0-PORTS');
});

test('the chain of ports moves behind a rule that is appended later, but not behind that of another cluster', (t) => {
  const both = '-P INPUT DROP\n-A INPUT -j TROUPE-abcdef0-PODS\n-A INPUT -j TROUPE-abcdef0-PORTS';
  t.deepEqual(jumps(`${both}\n-A INPUT -j TROUPE-1234567-PORTS`), []);
  t.deepEqual(jumps(`${both}\n-A INPUT -s 192.0.2.9/32 -j DROP`), [
    '-D INPUT -j TROUPE-abcdef0-PORTS',
    '-A INPUT -j TROUPE-abcdef0-PORTS',
  ]);
});

test('a single node whose Ingress is on loopback accepts only what comes from its pods', (t) => {
  t.deepEqual(richRules({ dns: '10.96.0.10', ingress: [{ address: '127.0.0.1', port: 80 }] }), [
    'rule family=ipv4 source address=10.208.0.0/24 destination address=10.96.0.10/32 port port=53 protocol=udp accept',
    'rule family=ipv4 source address=10.208.0.0/24 destination address=10.96.0.10/32 port port=53 protocol=tcp accept',
    'rule family=ipv4 source address=10.208.0.0/24 accept',
  ]);
});

test('with IPVS, firewalld accepts the Service CIDR from pods and each NodePort from anywhere', (t) => {
  const frontends = [{ address: '192.0.2.1', protocol: 'UDP', port: 30_053 }] as const;
  t.deepEqual(richRules({ ipvs: '10.96.0.0/12', frontends }).slice(0, -1), [
    'rule family=ipv4 source address=10.208.0.0/24 destination address=10.96.0.0/12 accept',
    'rule family=ipv4 destination address=192.0.2.1/32 port port=30053 protocol=udp accept',
  ]);
});

test('VXLAN is open only to other nodes, and an address that is not one opens nothing', (t) => {
  const peers = {
    pods: ['10.208.1.0/24'],
    machines: ['192.0.2.2', '', '0.0.0.0/0', '192.0.2.3 -j ACCEPT'],
    hasWireguard: false,
  };
  t.deepEqual(
    richRules({ isMultiNode: true, peers }).filter((rule) => rule.includes('4789')),
    ['rule family=ipv4 source address=192.0.2.2/32 port port=4789 protocol=udp accept'],
  );
});

test('the pod CIDRs of a thousand nodes are covered by a few ranges that include nothing far from them', (t) => {
  const ranges = Array.from({ length: 1_000 }, (_, i) => `10.${208 + (i >> 8)}.${i & 255}.0/24`);
  t.deepEqual(coveringRanges([...ranges, '192.168.4.0/24', '192.168.7.0/24', 'fd01::100/120']), [
    ...[208, 209, 210, 211].map((second) => `10.${second}.0.0/16`),
    '192.168.4.0/22',
    'fd01::100/120',
  ]);
});

test("an open kubelet port accepts only the cluster's pods and nodes", (t) => {
  const peers = { pods: [], machines: ['192.0.2.2', '2001:db8::2', 'name'], hasWireguard: false };
  const sources = (needs: NodeNeeds) =>
    nodeRules({ pods, peers, ...needs }).flatMap(({ purpose, source }) => (purpose === 'kubelet' ? [source] : []));
  t.deepEqual(sources({ kubelet: { address: '192.0.2.1', port: 10_250 } }), [...pods, '192.0.2.2']);
  t.deepEqual(sources({}), []);
});

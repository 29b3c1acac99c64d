import test from 'ava';
import { mergeExports } from '../../../../schemas/multicluster/merge-exports.js';
import type { ExportedService } from '../../../../schemas/multicluster/multicluster-service.js';
import { checkMemberServices } from '../../../../schemas/messages/member-services-check.js';
import { parseGatewayAddress } from '../../../../schemas/multicluster/gateway-address.js';

const port = (name: string, number: number, protocol = 'TCP') => ({ name, port: number, protocol });

const exported = (second: number, more: Partial<ExportedService> = {}): ExportedService => ({
  namespace: 'shop',
  name: 'web',
  createdAt: `2026-01-01T00:00:0${second}Z`,
  type: 'ClusterSetIP',
  ports: [port('http', 80), port('dns', 53, 'UDP')],
  ipFamilies: ['IPv4'],
  ...more,
});

const merge = (services: Record<string, ExportedService>) =>
  mergeExports(Object.entries(services).map(([cluster, service]) => ({ cluster, service })))!;

test('the oldest export decides, and the name of the cluster breaks a tie', (t) => {
  const merged = merge({
    a: exported(2),
    c: exported(1, { affinitySeconds: 9 }),
    b: exported(1, { affinitySeconds: 5 }),
  });
  t.is(merged.affinitySeconds, 5);
  t.deepEqual(Object.fromEntries(merged.conflicts), {
    SessionAffinityConflict: ['a'],
    SessionAffinityConfigConflict: ['c'],
  });
});

test('the order of ports, defaults and the families behind a gateway are no conflict', (t) => {
  const other = {
    ports: exported(1).ports.toReversed(),
    labels: {},
    internalTrafficPolicy: 'Cluster',
    ipFamilies: ['IPv6'],
  };
  t.is(merge({ a: exported(1), b: exported(2, other) }).conflicts.size, 0);
});

test('ports are united as far as one Service can have them', (t) => {
  const merged = merge({
    a: exported(1),
    b: exported(2, { ports: [port('http', 81), port('other', 80), port('dns-tcp', 53)] }),
    c: exported(3, { ports: [port('', 82)] }),
  });
  t.deepEqual(merged.ports, [...exported(1).ports, port('dns-tcp', 53)]);
  t.deepEqual(Object.fromEntries(merged.conflicts), { PortConflict: ['b', 'c'] });
});

test("a gateway's address is a remote host and a port", (t) => {
  t.deepEqual(parseGatewayAddress('[2001:db8::1]:443'), { host: '2001:db8::1', port: 443 });
  t.deepEqual(parseGatewayAddress('gw.example.com:443'), { host: 'gw.example.com', port: 443 });
  for (const address of [
    '192.0.2.1',
    '192.0.2.1:0',
    '192.0.2.1:65536',
    '127.0.0.1:80',
    '127.1:80',
    'localhost:80',
    '[::1]:80',
    '169.254.0.1:80',
    'a b.com:80',
  ])
    t.is(parseGatewayAddress(address), undefined, address);
});

test("a member's record is rejected with the path of its fault", (t) => {
  const faultOf = (more: object) =>
    t.throws(() => checkMemberServices({ exports: [{ ...exported(1), ...more }] }, 'record')).message;
  t.notThrows(() => checkMemberServices({ exports: [exported(1)] }, 'record'));
  t.regex(faultOf({ name: '../x' }), /^record\.exports\[0\]\.name /);
  t.regex(faultOf({ ports: [port('http', 0)] }), /ports\[0\]\.port must be between/);
  t.regex(faultOf({ labels: { 'troupe.dev/service-import': 'x' } }), /is reserved/);
  t.regex(faultOf({ annotations: { a: 'x'.repeat(5_000), b: 'x'.repeat(5_000) } }), /annotations exceeds/);
  const slices = [{ id: 'a', addressType: 'IPv4', ports: [], endpoints: [{ address: '127.0.0.1' }] }];
  t.regex(faultOf({ slices }), /endpoints\[0\]\.address may not be in the loopback range/);
});

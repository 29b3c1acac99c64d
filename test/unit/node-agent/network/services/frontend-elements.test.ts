import test from 'ava';
import { elementsOf } from '../../../../../node-agent/network/services/frontend-elements.js';

test('of 20,000 source ranges, only those that no other contains are loaded', (t) => {
  const hosts = Array.from({ length: 20_000 }, (_, i) => `10.0.${i >> 8}.${i & 255}/32`);
  const sources = ['10.1.0.0/24', ...hosts, '10.0.0.0/16', '10.1.0.0/24', '9.0.0.0/8'];
  const at = { kind: 'loadBalancer', address: '192.0.2.1', protocol: 'TCP', port: 80 } as const;
  const keys = [...elementsOf({ ...at, ends: [], whenEmpty: 'refuse', sources }, 'nftables', () => 0).keys()];
  const allowed = keys.filter((key) => key.startsWith('allowed')).map((key) => key.split(' ').at(-1));
  t.deepEqual(allowed, ['9.0.0.0/8', '10.0.0.0/16', '10.1.0.0/24']);
});

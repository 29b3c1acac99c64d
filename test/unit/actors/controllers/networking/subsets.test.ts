import test from 'ava';
import {
  packSubsets,
  unpackSubsets,
  type Subset,
  truncateSubsets,
} from '../../../../../actors/controllers/networking/endpoints/subsets.js';

/** Parses a subset such as `a,b!:1,2`: addresses a and b (not ready), on ports 1 and 2. */
function subset(text: string): Subset {
  const [ips = '', ports = ''] = text.split(':');
  const all = ips.split(',').filter(Boolean);
  const addresses = all.filter((ip) => !ip.endsWith('!')).map((ip) => ({ ip }));
  const notReadyAddresses = all.filter((ip) => ip.endsWith('!')).map((ip) => ({ ip: ip.slice(0, -1) }));
  const numbers = ports.split(',').filter(Boolean).map(Number);
  return { addresses, notReadyAddresses, ports: numbers.map((port) => ({ port, protocol: 'TCP' })) };
}

function textOf({ addresses = [], notReadyAddresses = [], ports = [] }: Subset): string {
  const ips = [...addresses.map(({ ip }) => ip), ...notReadyAddresses.map(({ ip }) => `${ip}!`)];
  return `${ips.join()}${ports.length > 0 ? `:${ports.map(({ port }) => port).join()}` : ''}`;
}

for (const [title, before, after] of [
  ['nothing', '', ''],
  ['addresses with the same port are merged and sorted', 'b:1 a:1 c!:1', 'a,b,c!:1'],
  ['ports with the same addresses are merged', 'a,b:2 b,a:1', 'a,b:1,2'],
  ['ports with different addresses stay separate', 'a:2 b:1 a:1', 'a,b:1 a:2'],
  ['an address that is ready on one port only', 'a:1 a!:2', 'a:1 a!:2'],
  ['an address listed as both ready and not ready is not ready', 'a:1 a!:1', 'a!:1'],
  ['without ports', 'b a', 'a,b'],
] as const) {
  test(`packed: ${title}`, (t) => {
    const subsets = before.split(' ').filter(Boolean).map(subset);
    t.is(packSubsets(unpackSubsets(subsets)).map(textOf).join(' '), after);
  });
}

test('two pods with the same IP address keep separate entries', (t) => {
  const reached = ['x', 'y'].map((uid) => ({ address: { ip: '10.0.0.1', targetRef: { uid } }, ready: true }));
  t.is(packSubsets([...reached, ...reached])[0]!.addresses!.length, 2);
});

for (const [title, before, max, after] of [
  ['subsets within the limit are unchanged', 'a,b,c!', 3, 'a,b,c!'],
  ['unready addresses are dropped first', 'a,b,c!,d!', 3, 'a,b,c!'],
  ['ready addresses are dropped last', 'a,b,c,d!', 2, 'a,b'],
  ['each subset keeps a proportional share', 'a,b,c,d:1 e,f:2', 3, 'a,b:1 e:2'],
  ['a subset that becomes empty is dropped', 'a,b:1 c!:2', 2, 'a,b:1'],
] as const) {
  test(`truncated: ${title}`, (t) => {
    const subsets = packSubsets(unpackSubsets(before.split(' ').map(subset)));
    t.is(truncateSubsets(subsets, max).map(textOf).join(' '), after);
  });
}

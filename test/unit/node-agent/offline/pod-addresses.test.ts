import test from 'ava';
import { PodAddresses } from '../../../../node-agent/network/pod-addresses.js';
import { addressOwnersOf } from '../../../../node-agent/offline/address-owners.js';
import { parseIpRange } from '../../../../schemas/go/ip-address.js';

const worker = (uid: string, podIP: string, sandboxIP?: string, holdsResources = true) => ({
  uid,
  pod: { status: { podIP } },
  sandbox: sandboxIP && { ips: [sandboxIP] },
  holdsResources,
});

test("a pod owns its last sandbox's address, else that of its status, until it terminates", (t) => {
  const pods = [worker('a', '.9', '.2'), worker('b', '.3'), worker('stale', '.2'), worker('done', '.4', '.4', false)];
  t.deepEqual(Object.fromEntries(addressOwnersOf(pods as never)), { '.2': 'a', '.3': 'b' });
});

test('an owned address is never allocated to another pod, even if the range is otherwise full', (t) => {
  const addresses = new PodAddresses(parseIpRange('10.0.0.0/29')!);
  const owned = new Set(['10.0.0.2', '10.0.0.4', '10.0.0.5']);
  t.deepEqual(
    [1, 2, 3].map(() => addresses.allocate(owned)),
    ['10.0.0.3', '10.0.0.6', undefined],
  );
  t.deepEqual(
    ['10.0.0.2', '10.0.0.2', '10.0.1.2'].map((address) => addresses.take(address)),
    [true, false, false],
  );
});

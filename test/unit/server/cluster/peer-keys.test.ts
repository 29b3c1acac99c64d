import test from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { hostsSubject } from '../../../../bus/subjects.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { type SnapshotStore, StoreUnavailableError } from '../../../../runtime/snapshots/snapshot-store.js';
import { findPeerKeys, servePeerKeys } from '../../../../server/cluster/peer-keys.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const keys = [{ prefix: 'k8s:enc:aesgcm:v1:key1:', fingerprint: '01' }];

test('a host learns the keys of hosts and gateways, and which running hosts do not answer', async (t) => {
  const clock = new ManualClock();
  const bus = new MemoryBus(clock);
  servePeerKeys(bus, { role: 'host', name: 'b' }, { decryptionKeys: () => keys } as unknown as SnapshotStore);
  servePeerKeys(bus, { role: 'gateway', name: 'g' }, {} as SnapshotStore);
  const found = findPeerKeys(bus, 'a', { clock, random: new SystemRandom() });
  for (const host of ['a', 'b', 'old', 'leaving'])
    bus.publish(hostsSubject, { kind: 'announced', host, isLeaving: host === 'leaving' });
  await clock.advance(5_000);
  t.deepEqual(await found, [{ process: 'host b', keys }, { process: 'gateway g', keys: [] }, { process: 'host old' }]);
});

test('a host without NATS does not conclude that it is alone', async (t) => {
  const bus = Object.assign(new MemoryBus(), { roundTrip: () => Promise.reject(new Error('disconnected')) });
  const found = findPeerKeys(bus, 'a', { clock: new ManualClock(), random: new SystemRandom() });
  await t.throwsAsync(found, { instanceOf: StoreUnavailableError });
});

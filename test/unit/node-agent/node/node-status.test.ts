import test from 'ava';
import { nodeStatus, sameStatus } from '../../../../node-agent/node/node-status.js';
import { SimulatedRuntime } from '../../../../node-agent/containers/simulated-runtime.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import { SystemRandom } from '../../../../runtime/process/random.js';

const info = await new SimulatedRuntime({ clock: new SystemClock(), random: new SystemRandom() }).info();
const images = [{ names: ['web:1'], sizeBytes: 10 }];
const at = (ms: number, changes: { down?: string; podsMax?: number; images?: typeof images } = {}, before?: any) =>
  nodeStatus(info, { podsMax: changes.podsMax ?? 110 }, { down: undefined, images, ...changes }, before, ms);
const first = at(0);

test('a later heartbeat of an unchanged node is not a status change', (t) => {
  const later = at(5_000, {}, first);
  t.notDeepEqual(later, first);
  t.true(sameStatus(first, later));
});

test('a changed condition, capacity or image list is a status change', (t) => {
  t.false(sameStatus(first, at(5_000, { down: 'container runtime is down' }, first)));
  t.false(sameStatus(first, at(5_000, { podsMax: 111 }, first)));
  t.false(sameStatus(first, at(5_000, { images: [{ names: ['web:2'], sizeBytes: 10 }] }, first)));
});

test('a node that was down in between has a changed status, even though it has recovered', (t) => {
  const down = at(5_000, { down: 'container runtime is down' }, first);
  t.false(sameStatus(first, at(10_000, {}, down)));
});

test('a node with a real container runtime reports the features of that runtime', (t) => {
  const docker = { ...info, hasRecursiveReadOnly: true, hasSupplementalGroupsPolicy: false };
  const told = { down: undefined, images };
  t.like(nodeStatus(docker, {}, told, undefined, 0), {
    features: { supplementalGroupsPolicy: false },
    runtimeHandlers: [{ name: '', features: { recursiveReadOnlyMounts: true, userNamespaces: false } }],
  });
  t.false('features' in first);
});

test('the first status is always a change', (t) => {
  t.false(sameStatus(undefined, first));
});

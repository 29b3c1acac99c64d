/** One pod's failure in a loop over all pods of a node. */
import test from 'ava';
import { NodeSampler } from '../../../../node-agent/kubelet-api/node-sample.js';
import { Adoption } from '../../../../node-agent/node/adoption.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const failFor = async (uid: string): Promise<void> => {
  if (uid === 'bad') throw new Error('EIO');
};

test("an orphan's volumes that cannot be removed keep no other's", async (t) => {
  const removed: string[] = [];
  const volumes = {
    list: async () => ['bad', 'good'],
    remove: (uid: string) => failFor(uid).then(() => removed.push(uid)),
  };
  const adoption = new Adoption({} as never, volumes as never, silentLogger);
  adoption.markSynced();
  await adoption.removeOrphans(() => false, { begin() {}, finish() {} });
  t.deepEqual(removed, ['good']);
});

test("a pod whose usage cannot be read is left out of the node's sample", async (t) => {
  const usage = { cpuSeconds: 1 };
  const reader = {
    machine: async () => ({ usage }),
    disk: async () => ({}),
    pod: ({ pod }: { pod: Pod }) => failFor(pod.metadata.uid).then(() => ({ whole: usage, containers: [usage] })),
  };
  const known = ['bad', 'good'].map((uid) => ({
    pod: { metadata: { uid }, spec: { containers: [{ name: 'c' }] } },
    container: () => ({ current: { id: uid, state: 'running' } }),
  }));
  const { pods } = await new NodeSampler(reader as never, new ManualClock()).getSample(
    { cgroupDriver: 'none' } as never,
    known as never,
    false,
  );
  t.deepEqual(
    pods.map(({ pod }) => pod.metadata.uid),
    ['good'],
  );
});

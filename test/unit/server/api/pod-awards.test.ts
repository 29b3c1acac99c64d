import test from 'ava';
import { PodAwards } from '../../../../server/api/pod-awards.js';
import type { Directory } from '../../../../runtime/actor/actor.js';
import type { CacheEntry, ResourceCaches } from '../../../../runtime/views/resource-cache.js';
import type { ObjectKey, Pod } from '../../../../schemas/meta/object.js';

const key = 'default/web' as ObjectKey;

const podOn = (nodeName?: string) =>
  ({
    key,
    uid: 'u-1',
    object: {
      metadata: { name: 'web', namespace: 'default', uid: 'u-1' },
      spec: { containers: [], ...(nodeName ? { nodeName } : {}) },
    } as unknown as Pod,
  }) as unknown as CacheEntry;

/** The auctioneer returns `bound`, but the cache learns the node name only when `fresh` is called. */
function awardsBoundTo(nodeName: string): PodAwards {
  let entry = podOn();
  const cache = {
    get: () => entry,
    fresh: async () => {
      entry = podOn(nodeName);
    },
  };
  const auctioneer = { bindOutside: async () => ({ kind: 'bound' }) };
  return new PodAwards(
    { ref: () => auctioneer } as unknown as Directory,
    { of: async () => cache } as unknown as ResourceCaches,
  );
}

test('a bind succeeds even if the cache has not seen it yet', async (t) => {
  await t.notThrowsAsync(awardsBoundTo('node-a').bind(podOn(), 'node-a', {}));
});

test('a concurrent award to another node is a conflict that names the node', async (t) => {
  await t.throwsAsync(awardsBoundTo('node-b').bind(podOn(), 'node-a', {}), {
    message: /pod web is already assigned to node "node-b"/,
  });
});

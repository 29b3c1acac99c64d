/** Unloads idle objects as the embedded server does, but so soon that it happens during writes, lists and watches. */
import type { ChangeEvent } from '../../runtime/views/change.js';
import { IdleUnloader } from '../../runtime/views/idle-unloader.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import { readMetadata } from '../../schemas/meta/canonical.js';
import type { SimControlPlane } from '../../simulator/cluster/sim-control-plane.js';
import type { World } from '../../simulator/world/world.js';

const SWEEPS_MS = [150, 600, 3_000];
const INVARIANT = 'a replaced entry keeps its bytes';

export function startUnloading({ life, controlPlane }: SimControlPlane): void {
  const { clock, world } = life;
  const { caches } = controlPlane!;
  const sweepMs = world.random(`${life.name} unloading`).pick(SWEEPS_MS);
  new IdleUnloader({ caches, clock, collectGarbage: async () => {} }, { sweepMs, typeBytesMin: 1 }).start();
  for (const cache of caches.all()) cache.subscribe((changes) => auditReplaced(world, changes));
}

function auditReplaced(world: World, changes: readonly ChangeEvent[]): void {
  for (const { key, previous } of changes) {
    const problem = previous && findProblem(previous as CacheEntry);
    if (problem) world.broken(INVARIANT, `${key}: ${problem}`);
  }
}

function findProblem(entry: CacheEntry): string | undefined {
  try {
    const { resourceVersion } = readMetadata(entry.bytes);
    return resourceVersion === entry.resourceVersion ? undefined : `the bytes have resourceVersion ${resourceVersion}`;
  } catch (error) {
    return (error as Error).message;
  }
}

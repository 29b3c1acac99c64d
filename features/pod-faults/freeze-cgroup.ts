/** Holds a freeze as a fault. */
import { type CgroupFreezer, FreezeExpiredError } from '../../node-agent/cgroups/cgroup-freezer.js';
import type { Injection } from './node-faults.js';

/** Resolves when all processes have stopped. Rejects if the cgroup is already frozen. A backup ends the freeze. */
export async function freezeCgroup(freezer: CgroupFreezer, parent: string, forMs: number): Promise<Injection> {
  const [frozen, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let interruption: string | undefined;
  let isActive = true;
  const hold = (): Promise<void> => {
    frozen.resolve();
    return released.promise;
  };
  const giveWay = (): void => {
    interruption = 'a backup needed to pause the pod';
    released.resolve();
  };
  const thawed = freezer
    .whileFrozen([parent], forMs, hold, giveWay)
    .catch((error: Error) => {
      frozen.reject(error);
      if (!(error instanceof FreezeExpiredError)) interruption = error.message;
    })
    .finally(() => (isActive = false));
  await frozen.promise;
  return {
    isActive: () => isActive,
    ended: thawed,
    async end() {
      released.resolve();
      await thawed;
      return { interruption };
    },
  };
}

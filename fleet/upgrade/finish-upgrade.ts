/**
 * `troupe upgrade status` lists the versions in a cluster. `troupe upgrade finish` switches to the new storage format,
 * after which versions that lack it cannot run.
 */
import type { StoreClient } from '../../runtime/snapshots/redis/connection-names.js';
import { release } from '../../schemas/release.js';
import { type StoreOptions, storeAccess, withFormat } from '../store/store-access.js';

/** Idempotent. Throws and changes nothing while any process does not support the new format. */
export async function finishUpgrade(options: StoreOptions): Promise<string> {
  const access = storeAccess(options);
  const outcome = await withFormat(access, async (store) => {
    const before = await store.inUse();
    if (before >= release.format) {
      await store.upgradeTo(before); // An earlier run may not have reached a replica.
      return `already uses storage format ${before}: there is nothing to finish`;
    }
    const machines = access.fleet?.controlMachines.map(({ name }) => name) ?? [];
    const problem = findUpgradeBlocker(release.format, await store.clients(), machines);
    if (problem !== undefined) throw new Error(`cannot finish the upgrade from storage format ${before}: ${problem}`);
    await store.upgradeTo(release.format);
    return `now uses storage format ${release.format}. To return to a version that supports only format ${before}, you must restore a backup`;
  });
  return `Cluster ${access.cluster} ${outcome}.\n`;
}

/** `machines` lists all control-plane nodes, because one that is off could return with an old version. Pure. */
export function findUpgradeBlocker(
  format: number,
  users: readonly StoreClient[],
  machines: readonly string[],
): string | undefined {
  const old = users.filter((user) => user.format < format).map(({ role, name }) => `${role} ${name}`);
  if (old.length > 0) return `format ${format} is not supported by ${old.join(', ')}: upgrade them first`;
  const unavailable = machines.filter(
    (machine) => !users.some(({ role, name }) => role === 'host' && name === machine),
  );
  if (unavailable.length > 0)
    return `no host on ${unavailable.join(' and ')} reports its version: start or replace the node`;
  return undefined;
}

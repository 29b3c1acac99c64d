/**
 * `troupe upgrade status` lists the versions in a cluster. `troupe upgrade finish` switches to the new storage format,
 * after which older versions cannot run.
 */
import type { StoreUser } from '../../runtime/snapshots/redis/connection-names.js';
import { release } from '../../schemas/release.js';
import { commandLine } from '../../server/process/command-line.js';
import { columnsOf } from '../../cli/output/table.js';
import { type StoreOptions, storeAccess, withFormat } from '../store/store-access.js';

export async function upgradeStatus(options: StoreOptions): Promise<void> {
  const access = storeAccess(options);
  const [format, users] = await withFormat(
    access,
    async (store) => [await store.inUse(), await store.users()] as const,
  );
  const rows = users.map(({ role, name, version = '<unsaid>', format }) => [role, name, version, String(format)]);
  const next =
    format < release.format
      ? ` You can roll back until \`${commandLine('upgrade', ['finish'])}\` switches to format ${release.format}.`
      : '';
  const table = columnsOf([['PROCESS', 'NAME', 'VERSION', 'KNOWS FORMAT'], ...rows]);
  process.stdout.write(`${table.join('\n')}\n\nCluster ${access.cluster} uses storage format ${format}.${next}\n`);
}

/** Idempotent. Throws and changes nothing while any process does not support the new format. */
export async function finishUpgrade(options: StoreOptions): Promise<void> {
  const access = storeAccess(options);
  const outcome = await withFormat(access, async (store) => {
    const before = await store.inUse();
    if (before >= release.format) return `already uses storage format ${before}: there is nothing to finish`;
    const machines = access.fleet?.controlMachines.map(({ name }) => name) ?? [];
    const why = findUpgradeBlocker(release.format, await store.users(), machines);
    if (why !== undefined) throw new Error(`cannot finish the upgrade from storage format ${before}: ${why}`);
    await store.raiseTo(release.format);
    return `now uses storage format ${release.format}. To return to a version that supports only format ${before}, you must restore a backup`;
  });
  process.stdout.write(`Cluster ${access.cluster} ${outcome}.\n`);
}

/** `machines` lists all control-plane nodes, because one that is off could return with an old version. Pure. */
export function findUpgradeBlocker(
  format: number,
  users: readonly StoreUser[],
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

/**
 * `troupe upgrade status` lists the versions in a cluster. `troupe upgrade finish` switches to the new storage format,
 * after which older versions cannot run.
 */
import type { StoreUser } from '../../runtime/snapshots/redis/connection-names.js';
import { release } from '../../schemas/release.js';
import { commandLine } from '../command-line.js';
import { columnsOf } from '../k/table.js';
import { type StoreOptions, storeAccess, withFormat } from './store-access.js';

export async function upgradeStatus(options: StoreOptions): Promise<void> {
  const access = storeAccess(options);
  const [format, users] = await withFormat(
    access,
    async (store) => [await store.inUse(), await store.users()] as const,
  );
  const rows = users.map(({ role, name, version = '<unsaid>', format }) => [role, name, version, String(format)]);
  const next =
    format < release.format
      ? ` The way back is open until \`${commandLine('upgrade', ['finish'])}\` makes it ${release.format}.`
      : '';
  const table = columnsOf([['PROCESS', 'NAME', 'VERSION', 'KNOWS FORMAT'], ...rows]);
  process.stdout.write(`${table.join('\n')}\n\nThe cluster ${access.cluster} has format ${format}.${next}\n`);
}

/** Idempotent. Throws and changes nothing while any process does not support the new format. */
export async function finishUpgrade(options: StoreOptions): Promise<void> {
  const access = storeAccess(options);
  const said = await withFormat(access, async (store) => {
    const before = await store.inUse();
    if (before >= release.format) return `has format ${before} already: there is nothing to finish`;
    const machines = access.fleet?.controlMachines.map(({ name }) => name) ?? [];
    const why = whyNotFinished(release.format, await store.users(), machines);
    if (why !== undefined) throw new Error(`the cluster keeps format ${before}, since ${why}`);
    await store.raiseTo(release.format);
    return `has format ${release.format}. Versions that know only ${before} refuse it: only a backup leads back to them`;
  });
  process.stdout.write(`The cluster ${access.cluster} ${said}.\n`);
}

/** `machines` lists all control-plane nodes, because one that is off could return with an old version. Pure. */
export function whyNotFinished(
  format: number,
  users: readonly StoreUser[],
  machines: readonly string[],
): string | undefined {
  const old = users.filter((user) => user.format < format).map(({ role, name }) => `${role} ${name}`);
  if (old.length > 0) return `format ${format} is unknown to ${old.join(', ')}: upgrade there first`;
  const away = machines.filter((machine) => !users.some(({ role, name }) => role === 'host' && name === machine));
  if (away.length > 0) return `no host of ${away.join(' and ')} says its version: switch it on, or replace it`;
  return undefined;
}

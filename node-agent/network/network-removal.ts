/** Removes one cluster's pod network configuration from the machine. Pod interfaces disappear with their pods. */
import { existsSync } from 'node:fs';
import { findSystemExecutable } from '../../runtime/programs/find-executable.js';
import { parseIpRange } from '../../schemas/go/ip-address.js';
import { runExecutable } from './executables.js';
import { type RangesOfPods, rangesOfPods, removeRange, removeTunnels } from './machines/paths-removal.js';
import { policyTableOf, portTableOf, tableOf } from './node-network.js';
import { SERVERS_FILE } from './services/ipvs/ipvs-support.js';

/** The ranges that the cluster used on this machine. */
export interface UsedRanges extends Partial<RangesOfPods> {
  readonly services: string;
  /** Set in place of `pods` if a CNI plug-in connected the pods. */
  readonly gateway?: string;
}

/** Idempotent. */
export async function removeNetwork(clusterId: string, used: UsedRanges): Promise<void> {
  const { pods = '', gateway, services, services6 } = used;
  if (!(gateway ?? parseIpRange(pods)) || !findSystemExecutable('nft') || !findSystemExecutable('ip')) return;
  const [ignored, table] = [() => undefined, tableOf(clusterId)];
  if (existsSync(SERVERS_FILE)) await (await import('./services/ipvs/open-ipvs.js')).removeIpvs(table);
  for (const name of [table, policyTableOf(clusterId), portTableOf(clusterId)])
    await runExecutable('nft', ['delete', 'table', 'inet', name]).catch(ignored);
  if (gateway) await runExecutable('ip', ['addr', 'del', `${gateway}/32`, 'dev', 'lo']).catch(ignored);
  for (const range of pods ? rangesOfPods(clusterId, { ...used, pods }) : []) await removeRange(clusterId, range);
  await removeTunnels(clusterId);
  // Another cluster on this machine may use the same Service routes.
  const tables = await runExecutable('nft', ['list', 'tables']).catch(() => '');
  const others = await Promise.all(
    [...tables.matchAll(/^table inet (troupe-\S+)/gm)].map(([, name]) => rangesIn(name!)),
  );
  const isNeeded = (range: string) => others.some((words) => words.includes(range));
  if (!isNeeded(services)) await runExecutable('ip', ['route', 'del', services, 'dev', 'lo']).catch(ignored);
  if (services6 !== undefined && !isNeeded(services6))
    await runExecutable('ip', ['-6', 'route', 'del', 'local', services6, 'dev', 'lo']).catch(ignored);
}

/** Returns the tokens in a table's Service range sets. Policy and hostPort tables have no such sets. */
async function rangesIn(table: string): Promise<readonly string[]> {
  const listed = (set: string) => runExecutable('nft', ['list', 'set', 'inet', table, set]).catch(() => '');
  return (await Promise.all(['services4', 'services6'].map(listed))).join(' ').split(/\s+/);
}

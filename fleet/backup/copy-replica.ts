/** Copies this node's replica of the store, for a backup while the cluster has no Redis primary. */
import { constants, createWriteStream, mkdirSync, renameSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { clusterTag } from '../../runtime/snapshots/redis/redis-keys.js';
import { localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { compareCopies, newestOf } from '../failover/data-position.js';
import { isEmpty, planManualElection, type StoreSurvey } from '../store/compare-copies.js';
import { surveyStore } from '../store/store-survey.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { readStoreMapAt } from '../store/read-store-map.js';
import { queryRedis, runRedisCommand } from '../store/redis-command.js';
import type { StoreOptions } from '../store/store-access.js';

const LOCAL = '127.0.0.1';

export interface ReplicaCopy {
  readonly format: number;
  /** Says which writes the copy may lack. */
  readonly warning: string;
}

/** `file` must be in a private directory. Rejects with `whyNoPrimary` if no copy responds. */
export async function copyReplica(
  directory: FleetDirectory,
  options: StoreOptions,
  file: string,
  whyNoPrimary: Error,
): Promise<ReplicaCopy> {
  const fleet = directory.read();
  const survey = await surveyStore(directory);
  const copies = survey.copies.filter((copy) => !isEmpty(copy));
  if (copies.length === 0) throw whyNoPrimary;
  if (!localControlPlaneNode(fleet) || !copies.some(({ name }) => name === fleet.machine))
    throw new Error(
      `the cluster has no Redis primary, and ${fleet.machine} has no working replica: run this command on ${newestOf(copies).name}`,
    );
  const format = Number(await queryRedis(directory, LOCAL, ['HGET', `${clusterTag(fleet.cluster)}:cluster`, 'format']));
  await saveLocalRedis(directory, file);
  if ((await readStoreMapAt(directory, LOCAL)).servers.length > 0) await addOtherServers(options, file);
  const warning = `The cluster has no Redis primary, so this is a backup of the replica on ${fleet.machine}. ${describeGap(fleet.machine, survey)}`;
  return { format, warning };
}

function describeGap(machine: string, survey: StoreSurvey): string {
  const own = survey.copies.find(({ name }) => name === machine)!;
  const newest = newestOf(survey.copies);
  if (compareCopies(newest, own) > 0) return `It lacks writes that ${newest.name} has: make a backup there too.`;
  if (planManualElection(survey)?.doubts.length === 0) return 'No other copy that responds is newer.';
  return 'It may lack the last acknowledged writes.';
}

/** A replica without a primary refuses to send its data, so it saves them to its own directory. */
async function saveLocalRedis(directory: FleetDirectory, file: string): Promise<void> {
  const dump = path.join(directory.read().data, 'redis', 'dump.rdb');
  await runRedisCommand(directory, LOCAL, ['SAVE']);
  // The directory's owner could have placed a symlink here, which root would follow.
  const saved = await open(dump, constants.O_RDONLY | constants.O_NOFOLLOW);
  await pipeline(saved.createReadStream(), createWriteStream(file, { mode: 0o600 }));
  rmSync(dump, { force: true });
}

async function addOtherServers(options: StoreOptions, file: string): Promise<void> {
  const home = path.join(path.dirname(file), 'home');
  mkdirSync(home);
  renameSync(file, path.join(home, 'dump.rdb'));
  await (await import('./merge-servers.js')).mergeWithSavedHome(options, home, file);
}

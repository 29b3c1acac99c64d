/** The part of a BackupRun that removes the expired snapshots of claims and host paths. */
import { BACKUP_METHOD, type VolumeBackup } from '../../../schemas/backups/volume-backup.js';
import { keyOfObject } from '../../../schemas/meta/object.js';
import { type BackupWork, isReady, locate } from './backup-views.js';
import { deleteUnusedRecord, type Forget, pruneClaim } from './catalogs.js';

/** Passes each failure to `note`, and rejects if that throws. A claim that another run is busy with is left to a later run. */
export async function pruneClaims(
  work: BackupWork,
  records: readonly VolumeBackup[],
  forget: Forget,
  note: (error: unknown) => void,
): Promise<void> {
  for (const record of records) await deleteUnusedRecord(work, record);
  const stop = new AbortController();
  const signal = AbortSignal.any([work.stopping, stop.signal]);
  const pruneInTurn = async (lane: readonly VolumeBackup[]): Promise<void> => {
    for (const record of lane) await pruneWhenFree(work, record, forget, signal).catch(note);
  };
  const due = records.filter((record) => isDue(work, record));
  const lanes = Map.groupBy(due, (record) => `${record.metadata.namespace}/${writerOf(record)}`).values();
  await Promise.all(Array.from(lanes, (lane) => pruneInTurn(lane).catch((error: unknown) => stop.abort(error))));
  signal.throwIfAborted();
}

async function pruneWhenFree(
  work: BackupWork,
  record: VolumeBackup,
  forget: Forget,
  signal: AbortSignal,
): Promise<void> {
  const { views, turns } = work;
  const key = keyOfObject(record);
  if (turns.pruning.has(key)) return;
  const prune = async (): Promise<void> => {
    await views.records.fresh();
    const current = views.records.get(key);
    if (current && isDue(work, current)) await pruneClaim(work, current, forget);
  };
  turns.pruning.add(key);
  try {
    await turns.removals.run({ namespace: record.metadata.namespace!, node: writerOf(record) }, signal, async () => {
      if (!turns.isClaimBusy(key)) await turns.withClaims([key], prune);
    });
  } finally {
    turns.pruning.delete(key);
  }
}

/**
 * A claim whose backup has failed keeps what it has uploaded, for the next attempt. A dump does not: each attempt could
 * upload other data, without any bound.
 */
function isDue({ views }: BackupWork, record: VolumeBackup): boolean {
  const { expired = [], result } = record.status ?? {};
  if (expired.length === 0) return false;
  if (result !== 'Failed') return true;
  const key = keyOfObject(record);
  const found = locate(views, key);
  const isDump = views.claims.get(key)?.metadata.annotations?.[BACKUP_METHOD] === 'Command';
  return isDump && typeof found !== 'string' && isReady(views.nodes.get(found.node));
}

const writerOf = ({ status }: VolumeBackup): string => status?.snapshots?.at(-1)?.node ?? '';

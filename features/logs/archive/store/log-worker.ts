/** The entry point of the thread that runs a node's log archive. ../thread-archive.ts starts and calls it. */
import { statfsSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { removeDeadEngineLinks } from '../../../../migrations/readers/features/logs/archive/store/engine-links.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import type { ArchiveCall, ArchiveMessage, ArchiveSettings } from '../thread-archive.js';
import { CollectorFiles, isUsedByKubelet } from './collector-files.js';
import { DiskArchive } from './disk-archive.js';

const BUDGET_BYTES_MAX = 1024 ** 3;
const DISK_SHARE = 0.05;
/** A failure that lasts, such as a full disk, is logged this often. */
const WARN_EVERY_MS = 300_000;

const settings = workerData as ArchiveSettings;
const clock = new SystemClock();
const send = (message: ArchiveMessage) => parentPort!.postMessage(message, []);
const warnedMs = new Map<string, number>();

function warn(message: string, error: Error): void {
  if (clock.monotonic() - (warnedMs.get(message) ?? -WARN_EVERY_MS) < WARN_EVERY_MS) return;
  warnedMs.set(message, clock.monotonic());
  send({ kind: 'warning', message, error: error.message });
}

function defaultBudget(): number {
  const { blocks, bsize } = statfsSync(settings.dataDirectory);
  return Math.min(BUDGET_BYTES_MAX, blocks * bsize * DISK_SHARE);
}

function openCollectorFiles([wanted, spare]: readonly [string, string]): CollectorFiles {
  const isTaken = wanted !== spare && isUsedByKubelet(wanted);
  const root = isTaken ? spare : wanted;
  if (isTaken)
    send({
      kind: 'notice',
      text: `Another kubelet writes its logs to ${wanted}/pods, so Troupe's container logs are in ${spare}.`,
    });
  try {
    removeDeadEngineLinks(root);
  } catch (error) {
    warn('failed to remove old links to container logs', error as Error);
  }
  return new CollectorFiles(root, settings.dataDirectory);
}

const archive = new DiskArchive({
  ...settings,
  budgetBytes: settings.budgetBytes ?? defaultBudget(),
  collectorFiles: settings.collectorRoots && openCollectorFiles(settings.collectorRoots),
  clock,
  turn: new SystemTurn(),
  warn,
});
archive.onChange((ids) => send({ kind: 'changed', ids }));

async function answer({ id, method, args }: ArchiveCall): Promise<void> {
  try {
    const value: unknown = await (archive[method] as (...all: readonly unknown[]) => Promise<unknown>)(...args);
    send({ kind: 'result', id, value });
  } catch (error) {
    send({ kind: 'result', id, error: (error as Error).message });
  }
}

parentPort!.on('message', (call: ArchiveCall) => void answer(call));

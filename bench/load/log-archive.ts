/** Runs a node's log archive, with its thread and its files for collectors, as the agent does. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { LogFile } from '../../node-agent/containers/container-runtime.js';
import { ThreadArchive } from '../../features/logs/archive/thread-archive.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { answerParent } from '../harness/subprocess.js';

export type ArchiveStep =
  | { readonly kind: 'measure' | 'catch up' }
  | { readonly kind: 'open'; readonly directory: string; readonly files: readonly LogFile[] }
  | { readonly kind: 'search'; readonly pattern: string };

export interface ArchiveResult {
  /** Of the whole process, since it started. */
  readonly cpuSeconds: number;
  readonly rssBytes: number;
  readonly peakRssBytes: number;
  readonly diskBytes: number;
  /** Archived, or found by the search. */
  readonly lines: number;
}

let archive: ThreadArchive | undefined;

async function open(dataDirectory: string, files: readonly LogFile[]): Promise<void> {
  const [directory, collectors] = [path.join(dataDirectory, 'archive'), path.join(dataDirectory, 'collectors')];
  const limits = { budgetBytes: 10 * 1024 ** 3, retentionMs: 7 * 86_400_000 };
  const settings = {
    ...limits,
    dataDirectory,
    directory,
    collectorRoots: [collectors, collectors] as const,
    ownLogs: [],
  };
  archive = new ThreadArchive(settings, { clock: new SystemClock(), logger: silentLogger, print() {} });
  for (const [i, file] of files.entries()) {
    const id = `c${i}`;
    await archive.track(
      { id, source: 'container', namespace: 'shop', pod: id, podUid: id, container: 'app', attempt: 0 },
      file,
    );
  }
}

answerParent(async (step: ArchiveStep): Promise<ArchiveResult> => {
  if (step.kind === 'open') await open(step.directory, step.files);
  if (step.kind === 'catch up') await archive!.catchUp();
  const found =
    step.kind === 'search' &&
    (await archive!.newest({ source: 'container', scope: {}, pattern: step.pattern }, 1_000, 3_600_000));
  const stats = await archive?.stats();
  const { user, system } = process.cpuUsage();
  return {
    cpuSeconds: (user + system) / 1e6,
    rssBytes: process.memoryUsage.rss(),
    peakRssBytes: Number(/VmHWM:\s+(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))![1]) * 1024,
    diskBytes: stats?.diskBytes ?? 0,
    lines: found ? found.items.length : (stats?.archivedLines ?? 0),
  };
});

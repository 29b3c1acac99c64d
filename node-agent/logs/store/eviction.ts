/**
 * Chooses what the archive deletes first. The largest writer loses its oldest data, where a writer is a workload: the
 * pods of a Deployment or CronJob count together, so restarting a flood does not hide it. Pure.
 */
import type { LogRun } from '../../../schemas/logs/log-run.js';

export interface Evictable {
  readonly metadata: { readonly run: LogRun };
  readonly diskBytes: number;
  /** Undefined if the run has no records left. */
  readonly firstTime: string | undefined;
  readonly lastTime: string | undefined;
}

function writerOf({ metadata: { run } }: Evictable): string {
  const owner = run.owners?.at(-1);
  return `${run.namespace}/${owner ? `${owner.kind}/${owner.name}` : run.pod || run.id}`;
}

/**
 * Yields the run whose oldest segment must go next, until no run has records. The caller deletes it before asking for
 * the next.
 */
export function* evictionOrder<Run extends Evictable>(runs: Iterable<Run>): Generator<Run> {
  const withData = [...runs].filter(({ firstTime }) => firstTime !== undefined);
  const writers = [...Map.groupBy(withData, writerOf).values()].map((own) => ({
    own,
    bytes: own.reduce((sum, { diskBytes }) => sum + diskBytes, 0),
  }));
  while (writers.length > 0) {
    const largest = writers.reduce((a, b) => (b.bytes > a.bytes ? b : a));
    const oldest = largest.own.reduce((a, b) => (b.firstTime! < a.firstTime! ? b : a));
    const before = { bytes: oldest.diskBytes, time: oldest.firstTime };
    yield oldest;
    const isUnchanged = oldest.diskBytes === before.bytes && oldest.firstTime === before.time;
    const isDone = oldest.firstTime === undefined || isUnchanged;
    largest.bytes -= isDone ? before.bytes : before.bytes - oldest.diskBytes;
    if (isDone) largest.own.splice(largest.own.indexOf(oldest), 1);
    if (largest.own.length === 0) writers.splice(writers.indexOf(largest), 1);
  }
}

/** Returns the `count` runs to forget when there are too many: the oldest of the writers that have the most. */
export function runsToForget<Run extends Evictable>(runs: readonly Run[], count: number): Run[] {
  const newestFirst = runs.toSorted((a, b) => ((a.lastTime ?? '') < (b.lastTime ?? '') ? 1 : -1));
  const seen = new Map<string, number>();
  const ranked = newestFirst.map((run) => {
    const rank = seen.get(writerOf(run)) ?? 0;
    seen.set(writerOf(run), rank + 1);
    return { run, rank };
  });
  return ranked
    .sort((a, b) => a.rank - b.rank)
    .slice(Math.max(0, runs.length - count))
    .map(({ run }) => run);
}

/**
 * Chooses what the archive deletes first. In the largest namespace, the largest writer loses its oldest data. A writer
 * is a workload: the pods of a Deployment or CronJob count together, so restarting a flood does not hide it. Pure.
 */
import type { LogRun } from '../../../../schemas/logs/log-run.js';

export interface Evictable {
  readonly metadata: { readonly run: LogRun };
  readonly diskBytes: number;
  /** Undefined if the run has no records left. */
  readonly firstTime: string | undefined;
  readonly lastTime: string | undefined;
}

/** The node's own logs have no namespace, and so get a share of their own. */
const namespaceOf = ({ metadata: { run } }: Evictable): string => run.namespace;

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
  const groupsOf = (some: readonly Run[], keyOf: (run: Run) => string): { own: Run[]; bytes: number }[] =>
    [...Map.groupBy(some, keyOf).values()].map((own) => ({
      own,
      bytes: own.reduce((sum, { diskBytes }) => sum + diskBytes, 0),
    }));
  const namespaces = groupsOf(withData, namespaceOf).map(({ own, bytes }) => ({
    writers: groupsOf(own, writerOf),
    bytes,
  }));
  while (namespaces.length > 0) {
    const namespace = namespaces.reduce((a, b) => (b.bytes > a.bytes ? b : a));
    const { writers } = namespace;
    const largest = writers.reduce((a, b) => (b.bytes > a.bytes ? b : a));
    const oldest = largest.own.reduce((a, b) => (b.firstTime! < a.firstTime! ? b : a));
    const before = { bytes: oldest.diskBytes, time: oldest.firstTime };
    yield oldest;
    const isUnchanged = oldest.diskBytes === before.bytes && oldest.firstTime === before.time;
    const isDone = oldest.firstTime === undefined || isUnchanged;
    for (const group of [namespace, largest]) group.bytes -= isDone ? before.bytes : before.bytes - oldest.diskBytes;
    if (isDone) largest.own.splice(largest.own.indexOf(oldest), 1);
    if (largest.own.length === 0) writers.splice(writers.indexOf(largest), 1);
    if (writers.length === 0) namespaces.splice(namespaces.indexOf(namespace), 1);
  }
}

/** Returns the `count` runs to forget when there are too many: the oldest of the namespaces and writers with the most. */
export function runsToForget<Run extends Evictable>(runs: readonly Run[], count: number): Run[] {
  const newestFirst = runs.toSorted((a, b) => ((a.lastTime ?? '') < (b.lastTime ?? '') ? 1 : -1));
  return inTurns(inTurns(newestFirst, writerOf), namespaceOf).slice(Math.max(0, runs.length - count));
}

/** The first run of each group, then the second of each, and so on. */
function inTurns<Run>(runs: readonly Run[], groupOf: (run: Run) => string): Run[] {
  const seen = new Map<string, number>();
  const ranked = runs.map((run) => {
    const rank = seen.get(groupOf(run)) ?? 0;
    seen.set(groupOf(run), rank + 1);
    return { run, rank };
  });
  return ranked.sort((a, b) => a.rank - b.rank).map(({ run }) => run);
}

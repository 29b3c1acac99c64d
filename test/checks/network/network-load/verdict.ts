/** Decides whether the clients' results are acceptable. Pure. */
import type { Failure } from './client.js';
import type { Seen } from './clients.js';

/** How long pods may receive connections after their node is partitioned. */
export const CUT_OFF_MS = 25_000;
/** Connections that started up to this long before the partition may also fail. */
const BEFORE_MS = 1_000;

export interface Terms {
  /** How long a pod may receive connections after SIGTERM. Unlimited by default. */
  readonly lateMax?: number | undefined;
  /** The time at which a machine was partitioned. */
  readonly cutAt?: number;
}

export interface Verdict {
  readonly isValid: boolean;
  readonly bad: readonly Failure[];
  readonly lines: readonly string[];
}

export function verdictOn({ answered, failed, lateMs }: Seen, { lateMax, cutAt }: Terms): Verdict {
  const isExcused = ({ at }: Failure) => cutAt !== undefined && at >= cutAt - BEFORE_MS && at <= cutAt + CUT_OFF_MS;
  const bad = failed.filter((failure) => !isExcused(failure));
  const latest = Math.max(0, ...lateMs.values());
  const reasons = [...Map.groupBy(bad, ({ why }) => why)].map(([why, { length }]) => `${length} ${why}`);
  const told = `terminating pods received connections for at most ${latest} ms`;
  return {
    isValid: answered > 0 && bad.length === 0 && latest <= (lateMax ?? Number.POSITIVE_INFINITY),
    bad,
    lines: [
      `${[`${answered} answered`, `${bad.length} failed`, ...reasons].join(', ')}; ${told}`,
      ...(cutAt === undefined ? [] : [`failures per second after the partition: ${bySecond(failed, cutAt)}`]),
    ],
  };
}

function bySecond(failed: readonly Failure[], from: number): string {
  const seconds = Map.groupBy(failed, ({ at }) => Math.floor((at - from) / 1_000));
  const sorted = [...seconds].toSorted(([a], [b]) => a - b);
  return sorted.map(([second, { length }]) => `${second}: ${length}`).join(', ');
}

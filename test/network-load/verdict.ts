/** Whether clients have seen what they should. Pure. */
import type { Failure } from './client.js';
import type { Seen } from './clients.js';

/** How long pods may get connections after their machine was cut off. */
export const CUT_OFF_MS = 25_000;
/** A connection that began so long before may not have got through. */
const BEFORE_MS = 1_000;

export interface Terms {
  /** How long pods may get connections after they were told to stop; for ever where absent. */
  readonly lateMax?: number | undefined;
  /** When a machine was cut off. */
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

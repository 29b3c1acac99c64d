/** The history of client operations, and consistency checks on it. */

export const WRITERS = 2;
export const readersMs = 20;
export const setKey = (round: number, name: string): string => `written:${round}:${name}`;
export const counterKey = (name: string): string => `newest:${name}`;

export interface Done {
  readonly kind: 'write' | 'read';
  readonly round: number;
  /** The client that performed the operation. */
  readonly by: string;
  /** The writer whose value was written or read. */
  readonly name: string;
  /** The sequence number written, or the latest one read. Each writer's numbers increase. */
  readonly number: number;
  /** Uses the host's monotonic clock, which all clients share. */
  readonly fromMs: number;
  readonly toMs: number;
}

/** Returns the reads that missed a write acknowledged before they started. */
export function staleReads(done: readonly Done[]): Done[] {
  const writes = Map.groupBy(
    done.filter(({ kind }) => kind === 'write').toSorted((a, b) => a.toMs - b.toMs),
    ({ name }) => name,
  );
  return done.filter(({ kind, name, number, fromMs }) => {
    if (kind === 'write') return false;
    const told = writes.get(name)?.findLast(({ toMs }) => toMs < fromMs);
    return told !== undefined && told.number > number;
  });
}

/** The longest time without an acknowledged write of this client. */
export function longestPauseMs(done: readonly Done[], client: string): number {
  const times = done.filter(({ kind, by }) => kind === 'write' && by === client).map(({ toMs }) => toMs);
  const sorted = times.toSorted((a, b) => a - b);
  return sorted.slice(1).reduce((longest, toMs, i) => Math.max(longest, toMs - sorted[i]!), 0);
}

/**
 * Deadlines for tests with real processes. A deadline only keeps a failing test from hanging, and a passing test never
 * waits for it, so it is long enough for a machine that is busy with other work.
 */
import { setTimeout as pause } from 'node:timers/promises';

/** How many times slower than a usual machine this one is, for example under emulation. */
export const slowness = Number(process.env['TROUPE_SLOWNESS'] ?? 1);

export const BUSY_MACHINE_FACTOR = 4;
const IDLE_MS = 30_000;

/** Returns the deadline, in milliseconds, for something that takes at most `idleMs` on an idle machine. */
export const deadlineFor = (idleMs = IDLE_MS): number => idleMs * BUSY_MACHINE_FACTOR * slowness;

export interface Patience {
  /** The deadline on a busy machine, which `TROUPE_SLOWNESS` multiplies. Two minutes by default. */
  readonly withinMs?: number;
  readonly everyMs?: number;
  /** Lets the pause grow from `everyMs` to this. */
  readonly everyMsMax?: number;
}

/** Resolves with false at the deadline. */
async function poll(isDone: () => unknown, patience: Patience & { readonly everyMs: number }): Promise<boolean> {
  const { withinMs = IDLE_MS * BUSY_MACHINE_FACTOR, everyMs, everyMsMax = everyMs } = patience;
  const endMs = performance.now() + withinMs * slowness;
  for (let pauseMs = everyMs; !(await isDone()); pauseMs = Math.min(pauseMs * 1.5, everyMsMax)) {
    if (performance.now() > endMs) return false;
    await pause(pauseMs);
  }
  return true;
}

/**
 * Polls a cheap condition until it is true. Rejects if the condition throws, and at the deadline with `what` or the
 * condition's source text.
 */
export async function waitFor(
  condition: () => unknown,
  what: string | (() => string) = condition.toString(),
  patience: Patience = {},
): Promise<void> {
  if (await poll(condition, { everyMs: 10, ...patience })) return;
  throw new Error(`timed out waiting for: ${typeof what === 'string' ? what : what()}`);
}

interface Watched {
  readonly hasEnded: () => boolean;
  /** The failure's message, with the output so far. */
  readonly describe: () => string;
}

/** Waits until `find` finds something in a process's output. Rejects at once if the process ends without it. */
export async function waitForOutput<T>(find: () => T, watched: Watched, withinMs?: number): Promise<NonNullable<T>> {
  await poll(() => find() || watched.hasEnded(), { withinMs, everyMs: 20 });
  const found = find();
  if (!found) throw new Error(watched.describe());
  return found;
}

/** Repeats `attempt` until it does not throw, and returns its result. Rejects with its last error at the deadline. */
export async function eventually<T>(attempt: () => T | Promise<T>, patience: Patience = {}): Promise<T> {
  let result: T | undefined;
  let failure: unknown;
  const succeeds = async (): Promise<boolean> => {
    try {
      result = await attempt();
      return true;
    } catch (error) {
      failure = error;
      return false;
    }
  };
  if (await poll(succeeds, { everyMs: 1_000, ...patience })) return result as T;
  throw failure;
}

/**
 * Asks until the answer satisfies, and returns that answer. Rejects if `ask` does, and at the deadline for `idleMs`
 * with the last answer.
 */
export async function until<T>(
  ask: () => Promise<T>,
  satisfies: (answer: T) => boolean,
  idleMs = IDLE_MS,
  everyMs?: number,
): Promise<T> {
  let answer: T | undefined;
  const isSatisfied = async (): Promise<boolean> => satisfies((answer = await ask()));
  // Most polls start a kubectl, which takes CPU from the cluster that they wait for.
  const pauses = everyMs === undefined ? { everyMs: 100, everyMsMax: 500 } : { everyMs };
  if (await poll(isSatisfied, { withinMs: idleMs * BUSY_MACHINE_FACTOR, ...pauses })) return answer as T;
  throw new Error(`still not as expected: ${typeof answer === 'string' ? answer : JSON.stringify(answer)}`);
}

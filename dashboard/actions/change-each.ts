/** Changes confirmed objects one after another, and accounts for each of them. */
import { UnknownResultError } from '../api/api-error.js';
import { describeError } from '../ui/states.js';
import { plural } from '../ui/text.js';
import { ObjectGoneError, type SeenObject } from './change-object.js';

/** Resolves with whether an object still matches the filter under which the user selected it. */
export type FilterCheck = (object: SeenObject) => Promise<boolean>;

export interface Changes {
  readonly objects: readonly SeenObject[];
  readonly change: (object: SeenObject) => Promise<void>;
  /** Such as `deleted`. */
  readonly participle: string;
  readonly stillMatches?: FilterCheck | undefined;
  /** Stops before the next object. A request that has been sent is awaited, so that its result is known. */
  readonly signal: AbortSignal;
}

/** The work has ended, but some objects were cancelled or skipped. The message accounts for all. */
export class PartlyDoneError extends Error {}

type Outcome = 'changed' | 'skipped' | 'cancelled' | 'failed' | 'unknown';

interface Result {
  readonly outcome: Outcome;
  readonly error?: unknown;
}

async function changeOne(object: SeenObject, { change, stillMatches, signal }: Changes): Promise<Result> {
  try {
    if (!signal.aborted && stillMatches && !(await stillMatches(object))) return { outcome: 'skipped' };
    if (signal.aborted) return { outcome: 'cancelled' };
    await change(object);
    return { outcome: 'changed' };
  } catch (error) {
    if (error instanceof ObjectGoneError) return { outcome: 'skipped' };
    return { outcome: error instanceof UnknownResultError ? 'unknown' : 'failed', error };
  }
}

function summarize(results: readonly Result[], participle: string): string {
  const count = (wanted: Outcome): number => results.filter(({ outcome }) => outcome === wanted).length;
  const phrases: [Outcome, string][] = [
    ['cancelled', 'cancelled'],
    ['skipped', 'skipped as deleted, replaced or no longer matching the filter'],
    ['unknown', 'with an unknown result'],
    ['failed', 'failed'],
  ];
  const others = phrases
    .filter(([outcome]) => count(outcome) > 0)
    .map(([outcome, text]) => `${count(outcome)} ${text}`);
  return `${[`${count('changed')} of ${plural(results.length, 'object')} ${participle}`, ...others].join('; ')}.`;
}

/** Resolves if all were changed. Throws PartlyDoneError, or another error if a request failed. */
export async function changeEach(changes: Changes): Promise<void> {
  const results: Result[] = [];
  for (const object of changes.objects) results.push(await changeOne(object, changes));
  if (results.every(({ outcome }) => outcome === 'changed')) return;
  const summary = summarize(results, changes.participle);
  const failure = results.find(({ error }) => error !== undefined);
  if (!failure) throw new PartlyDoneError(summary);
  throw results.length === 1 ? failure.error : new Error(`${summary} ${describeError(failure.error).message}`);
}

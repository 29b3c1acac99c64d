/** Tracks on whose behalf the user's code is running, across awaits. Troupe's own code runs outside any scope. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { SeededRandom } from '../../world/seeded-random.js';
import type { Finding } from '../findings/finding.js';
import type { SkippableClock } from './skippable-clock.js';

export interface UserScope {
  readonly clock: SkippableClock;
  readonly random: SeededRandom;
  readonly log: (text: string) => void;
  readonly report: (finding: Finding) => void;
  /** Stops simulated time until real work has finished. */
  readonly pauseFor: <T>(work: Promise<T>) => Promise<T>;
  /** The object that is being reconciled. */
  readonly subject?: KubeObject | undefined;
}

const scopes = new AsyncLocalStorage<UserScope | undefined>();
let loading: UserScope | undefined;

export const currentScope = (): UserScope | undefined => scopes.getStore() ?? loading;

export const inScope = <T>(scope: UserScope | undefined, fn: () => T): T => scopes.run(scope, fn);

/** Node does not pass a scope on to the modules that it evaluates. Nothing else may run until `load` has finished. */
export async function loadInScope<T>(scope: UserScope, load: () => Promise<T>): Promise<T> {
  loading = scope;
  try {
    return await load();
  } finally {
    loading = undefined;
  }
}

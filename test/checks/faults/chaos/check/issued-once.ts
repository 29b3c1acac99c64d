/**
 * Checks that each resourceVersion that clients receive for a type identifies one state of one object, even after the
 * store loses its latest writes.
 */
import type { Json } from '../../../../harness/cluster/api-client.js';
import type { Verdict } from './verdict.js';

export class IssuedOnce {
  readonly #states = new Map<string, string>();
  #highest = 0n;

  constructor(private readonly verdict: Verdict) {}

  /** The highest resourceVersion received. */
  get highest(): bigint {
    return this.#highest;
  }

  told({ metadata }: Json, how: string): void {
    const { resourceVersion, name, uid } = metadata;
    const state = `${name} ${uid}${how === 'DELETED' ? ' deleted' : ''}`;
    const before = this.#states.get(resourceVersion);
    if (before !== undefined && before !== state)
      this.verdict.broken('no resourceVersion is issued twice', `${resourceVersion} is ${before}, and ${state}`);
    this.#states.set(resourceVersion, state);
    if (BigInt(resourceVersion) > this.#highest) this.#highest = BigInt(resourceVersion);
    this.verdict.saw('resourceVersions told');
  }
}

/**
 * Bounds the searches that a gateway runs at once, in all and per user. Like other requests for logs, they take no
 * seats in priority and fairness.
 */
import { TooManyRequestsError } from '../../schemas/errors.js';
import { partyOf, type User } from '../access/user.js';

const SYSTEM_ACCOUNTS = 'system:serviceaccount:kube-system:';

export class SearchSlots {
  readonly #byUser = new Map<string, number>();
  #taken = 0;

  constructor(
    private readonly totalMax: number,
    private readonly perUserMax: number,
    private readonly subject = 'log searches',
  ) {}

  /** Throws TooManyRequestsError. */
  check(user: User): void {
    const party = partyOf(user);
    const reserve = party === SYSTEM_ACCOUNTS || user.groups.includes('system:masters') ? this.perUserMax : 0;
    if (this.#taken >= this.totalMax + reserve || (this.#byUser.get(party) ?? 0) >= this.perUserMax)
      throw new TooManyRequestsError(`too many ${this.subject} are running, please try again later`);
  }

  /** Returns a function that frees the slot, which is idempotent. Throws TooManyRequestsError. */
  take(user: User): () => void {
    this.check(user);
    this.#count(partyOf(user), 1);
    let isFree = false;
    return () => {
      if (!isFree) this.#count(partyOf(user), -1);
      isFree = true;
    };
  }

  #count(user: string, change: number): void {
    const count = (this.#byUser.get(user) ?? 0) + change;
    this.#taken += change;
    if (count > 0) this.#byUser.set(user, count);
    else this.#byUser.delete(user);
  }
}

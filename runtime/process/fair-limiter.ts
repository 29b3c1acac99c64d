/**
 * Limits the tasks that run at once, where a party decides how long its tasks take. Parties, usually namespaces, take
 * turns. A party that runs nothing may also use a reserve, so that it never waits for the slow tasks of another.
 */
import { RoundRobinQueue } from './round-robin-queue.js';

interface Party {
  running: number;
  readonly waiting: RoundRobinQueue<() => void>;
}

export class FairLimiter {
  /** Those that run or wait, in the order of their turns. */
  readonly #parties = new Map<string, Party>();
  #running = 0;

  /** At most `max + reserve` tasks run, and at most `max` of one party. */
  constructor(
    private readonly max: number,
    private readonly reserve: number,
  ) {}

  async run<T>(party: string, task: () => Promise<T>): Promise<T> {
    const release = await this.acquire(party);
    try {
      return await task();
    } finally {
      release();
    }
  }

  /** Resolves with an idempotent function that frees the slot. A party's members, such as its pods, take turns too. */
  acquire(name: string, member = ''): Promise<() => void> {
    const party = this.#parties.get(name) ?? { running: 0, waiting: new RoundRobinQueue() };
    this.#parties.set(name, party);
    let isFree = false;
    const release = (): void => {
      if (!isFree) this.#finish(name, party);
      isFree = true;
    };
    const { promise, resolve } = Promise.withResolvers<() => void>();
    party.waiting.push(member, () => resolve(release));
    this.#startWaiting();
    return promise;
  }

  #finish(name: string, party: Party): void {
    this.#running--;
    party.running--;
    // The party goes to the end of the line.
    this.#parties.delete(name);
    if (party.running + party.waiting.size > 0) this.#parties.set(name, party);
    this.#startWaiting();
  }

  #startWaiting(): void {
    for (let party = this.#nextParty(); party; party = this.#nextParty()) {
      this.#running++;
      party.running++;
      party.waiting.shift()!();
    }
  }

  /** The waiting party that runs the fewest tasks, if there is room for it. */
  #nextParty(): Party | undefined {
    let next: Party | undefined;
    for (const party of this.#parties.values())
      if (party.waiting.size > 0 && party.running < (next?.running ?? Infinity)) next = party;
    const limit = next?.running === 0 ? this.max + this.reserve : this.max;
    return this.#running < limit ? next : undefined;
  }
}

/**
 * Which of HAProxy's backends each pool has. HAProxy takes no new backend while it runs, but new servers and new ways to those that it has: so some are always spare, and a new
 * Service needs no reload. One that a pool has left stays empty until the next: requests of that pool may still look for a server there.
 */

/** Each takes HAProxy about 10 kB. */
const SPARE_MIN = 16;
const SPARE_SHARE = 1 / 8;
/** With so many times more than it needs, it begins anew. */
const TOO_MANY = 4;
/** In the place of a pool. No pool has this id. */
const LEFT = '-';

export interface SpareBackend {
  readonly name: string;
  /** What is written behind it. */
  readonly pool?: string;
}

export class BackendNames {
  readonly #numbers = new Map<string, number>();
  readonly #earlier: ReadonlyMap<string, number>;
  /** Some pool had them, and has them no more. */
  #left: ReadonlySet<number>;
  /** No pool has had them. */
  readonly #free: number[];
  readonly #countBefore: number;
  #count: number;

  /** `before`: pools that stay keep theirs. */
  constructor(before?: BackendNames) {
    const isTooLarge = before && before.#count > TOO_MANY * (before.#numbers.size + SPARE_MIN);
    const kept = before && !isTooLarge ? before : undefined;
    this.#earlier = kept ? kept.#numbers : new Map();
    this.#left = kept ? kept.#left : new Set();
    this.#countBefore = kept ? kept.#count : 0;
    this.#count = this.#countBefore;
    const had = new Set([...this.#earlier.values(), ...this.#left]);
    this.#free = Array.from({ length: this.#count }, (_, i) => i).filter((one) => !had.has(one));
  }

  /** As an earlier agent has left them in HAProxy's configuration. */
  static in(config: string): BackendNames {
    const names = new BackendNames();
    const left = new Set<number>();
    for (const [, number, pool] of config.matchAll(/^backend pool\.(\d+)(?: # (\S+))?$/gm)) {
      names.#count = Math.max(names.#count, Number(number) + 1);
      if (pool === LEFT) left.add(Number(number));
      else if (pool) names.#numbers.set(pool, Number(number));
    }
    names.#left = left;
    return names;
  }

  nameOf(pool: string): string {
    const number = this.#numbers.get(pool) ?? this.#earlier.get(pool) ?? this.#free.shift() ?? this.#count++;
    this.#numbers.set(pool, number);
    return nameWith(number);
  }

  /** To be asked for once all pools have theirs. */
  spare(): SpareBackend[] {
    const used = new Set(this.#numbers.values());
    const isReloaded = this.#count > this.#countBefore;
    if (isReloaded)
      this.#count = Math.max(this.#count, used.size + Math.max(SPARE_MIN, Math.ceil(used.size * SPARE_SHARE)));
    const left = isReloaded ? [] : [...this.#left, ...this.#earlier.values()].filter((one) => !used.has(one));
    this.#left = new Set(left);
    return Array.from({ length: this.#count }, (_, number) => number)
      .filter((number) => !used.has(number))
      .map((number) => ({ name: nameWith(number), ...(this.#left.has(number) && { pool: LEFT }) }));
  }
}

const nameWith = (number: number): string => `pool.${number}`;

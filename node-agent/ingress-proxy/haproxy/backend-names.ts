/**
 * Assigns HAProxy backends to pools. A running HAProxy accepts new servers and routes but no new backends, so some
 * backends are kept spare, and a new Service needs no reload. A released backend stays empty until the next reload,
 * because requests for its old pool may still look for a server there.
 */

/** Each backend costs HAProxy about 10 kB. */
const SPARE_MIN = 16;
const SPARE_SHARE = 1 / 8;
/** With this many times more backends than needed, the assignment is reset. */
const TOO_MANY = 4;
/** Marks a released backend. No pool has this id. */
const LEFT = '-';

export interface SpareBackend {
  readonly name: string;
  /** The comment after the backend's name in the configuration. */
  readonly pool?: string;
}

export class BackendNames {
  readonly #numbers = new Map<string, number>();
  readonly #previous: ReadonlyMap<string, number>;
  /** Backends that a pool has released. */
  #left: ReadonlySet<number>;
  /** Backends that no pool has used. */
  readonly #free: number[];
  readonly #countBefore: number;
  #count: number;

  /** Pools that exist in `before` keep their backends. */
  constructor(before?: BackendNames) {
    const isTooLarge = before && before.#count > TOO_MANY * (before.#numbers.size + SPARE_MIN);
    const reused = before && !isTooLarge ? before : undefined;
    this.#previous = reused ? reused.#numbers : new Map();
    this.#left = reused ? reused.#left : new Set();
    this.#countBefore = reused ? reused.#count : 0;
    this.#count = this.#countBefore;
    const known = new Set([...this.#previous.values(), ...this.#left]);
    this.#free = Array.from({ length: this.#count }, (_, i) => i).filter((index) => !known.has(index));
  }

  /** Recovers the assignment from the HAProxy configuration that an earlier agent left. */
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
    const number = this.#numbers.get(pool) ?? this.#previous.get(pool) ?? this.#free.shift() ?? this.#count++;
    this.#numbers.set(pool, number);
    return nameWith(number);
  }

  /** Call this after all pools have been assigned. */
  spare(): SpareBackend[] {
    const used = new Set(this.#numbers.values());
    const isReloaded = this.#count > this.#countBefore;
    if (isReloaded)
      this.#count = Math.max(this.#count, used.size + Math.max(SPARE_MIN, Math.ceil(used.size * SPARE_SHARE)));
    const left = isReloaded ? [] : [...this.#left, ...this.#previous.values()].filter((index) => !used.has(index));
    this.#left = new Set(left);
    return Array.from({ length: this.#count }, (_, number) => number)
      .filter((number) => !used.has(number))
      .map((number) => ({ name: nameWith(number), ...(this.#left.has(number) && { pool: LEFT }) }));
  }
}

const nameWith = (number: number): string => `pool.${number}`;

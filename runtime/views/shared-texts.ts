/** Interns label sets and selectable fields, so that objects with equal ones share a single copy. */
type Texts = Readonly<Record<string, string>>;

export class SharedTexts {
  readonly #held = new Map<string, Texts>();
  /** Consecutive sets are often equal, and a comparison is cheaper than a lookup. */
  #last: Texts = {};

  /** The table is cleared when it reaches `setsMax` sets. */
  constructor(private readonly setsMax: number) {}

  /** Returns an equal set that was seen earlier, or else `texts` itself. */
  shared(texts: Texts | undefined): Texts | undefined {
    if (!texts) return undefined;
    if (!areEqual(texts, this.#last)) this.#last = this.#find(texts);
    return this.#last;
  }

  #find(texts: Texts): Texts {
    const id = idOf(texts);
    const held = this.#held.get(id);
    if (held) return held;
    if (this.#held.size >= this.setsMax) this.#held.clear();
    this.#held.set(id, texts);
    return texts;
  }
}

const RECENT_MAX = 8;

/**
 * Interns against the last few sets only. It suits values that have few variants, such as a Secret's type, or that are
 * nearly all distinct, such as a pod's node and IP address, where a table would not help.
 */
export class RecentTexts {
  readonly #recent: Texts[] = [];
  #next = 0;

  shared(texts: Texts | undefined): Texts | undefined {
    if (!texts) return undefined;
    for (const held of this.#recent) if (areEqual(texts, held)) return held;
    this.#recent[this.#next] = texts;
    this.#next = (this.#next + 1) % RECENT_MAX;
    return texts;
  }
}

function areEqual(one: Texts, other: Texts): boolean {
  let count = 0;
  for (const name in one) {
    if (one[name] === undefined || one[name] !== other[name]) return false;
    count++;
  }
  for (const _ in other) count--;
  return count === 0;
}

/** Builds a key with length prefixes, because values may contain any separator. */
function idOf(texts: Texts): string {
  let id = '';
  for (const name in texts) {
    const text = `${texts[name]}`; // Values stored before they were validated may not be strings, and must still load.
    id += `${name.length} ${text.length} ${name}${text}`;
  }
  return id;
}

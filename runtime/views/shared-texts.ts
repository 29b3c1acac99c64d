/** Labels and selectable fields that many objects of a type have alike: each set is held once. */
type Texts = Readonly<Record<string, string>>;

export class SharedTexts {
  readonly #held = new Map<string, Texts>();
  /** What comes in a row is often alike, and to compare is cheaper than to look up. */
  #last: Texts = {};

  /** Holds at most so many sets, then begins anew. */
  constructor(private readonly setsMax: number) {}

  /** A set that is equal: this one, or one that was here before. */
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

/** The same for sets that are either one of a few, as the type of a Secret, or nearly all different, as the node and address of a pod: to index those would be in vain. */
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

/** With lengths, since values may hold whatever would part them. */
function idOf(texts: Texts): string {
  let id = '';
  for (const name in texts) {
    const text = `${texts[name]}`; // What was stored before a rule was there must still load.
    id += `${name.length} ${text.length} ${name}${text}`;
  }
  return id;
}

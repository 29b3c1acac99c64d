/**
 * The commits of each type in revision order, read from the store's log. All client responses are checked against this
 * order.
 */
export interface Commit {
  readonly revision: number;
  /** As clients see it. */
  readonly resourceVersion: string;
  readonly kind: 'put' | 'delete' | 'marker';
  /** `namespace/name`; empty for markers. */
  readonly key: string;
  readonly uid: string;
  /** The operation that wrote it: `data.op` of the workload's objects. */
  readonly op: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The key's previous commit, unless that was a deletion. */
  readonly before: Commit | undefined;
}

export class TypeHistory {
  readonly #commits: Commit[] = [];
  readonly #byKey = new Map<string, Commit[]>();
  readonly #byOp = new Map<string, Commit[]>();

  constructor(readonly type: string) {}

  get newest(): number {
    return this.#commits.length;
  }

  append(commit: Omit<Commit, 'before'>): void {
    const earlier = this.of(commit.key).at(-1);
    const whole: Commit = { ...commit, before: earlier?.kind === 'put' ? earlier : undefined };
    this.#commits.push(whole);
    if (whole.kind === 'marker') return;
    push(this.#byKey, whole.key, whole);
    if (whole.kind === 'put') push(this.#byOp, whole.op, whole);
  }

  at(revision: number): Commit | undefined {
    return this.#commits[revision - 1];
  }

  /** Returns the commits after revision `after`, up to and including `to`. */
  between(after: number, to: number): readonly Commit[] {
    return this.#commits.slice(after, Math.max(after, to));
  }

  of(key: string): readonly Commit[] {
    return this.#byKey.get(key) ?? [];
  }

  byOp(op: string): readonly Commit[] {
    return this.#byOp.get(op) ?? [];
  }

  ops(): IterableIterator<string> {
    return this.#byOp.keys();
  }

  keys(): IterableIterator<string> {
    return this.#byKey.keys();
  }

  /** Returns the commit that holds the key's state at a revision, or undefined if the key did not exist. */
  stateAt(key: string, revision: number): Commit | undefined {
    const commits = this.of(key);
    const commit = commits[countUpTo(commits, revision) - 1];
    return commit?.kind === 'put' ? commit : undefined;
  }

  /** Returns the key's states between two revisions, inclusive and in order. */
  statesBetween(key: string, from: number, to: number): (Commit | undefined)[] {
    const commits = this.of(key);
    const changes = commits.slice(countUpTo(commits, from), countUpTo(commits, to));
    return [this.stateAt(key, from), ...changes.map((commit) => (commit.kind === 'put' ? commit : undefined))];
  }
}

/** Counts the commits up to a revision. Uses binary search, because a key has thousands of commits in a long run. */
function countUpTo(commits: readonly Commit[], revision: number): number {
  let [low, high] = [0, commits.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (commits[middle]!.revision <= revision) low = middle + 1;
    else high = middle;
  }
  return low;
}

function push<K, V>(map: Map<K, V[]>, key: K, value: V): void {
  const values = map.get(key);
  if (values) values.push(value);
  else map.set(key, [value]);
}

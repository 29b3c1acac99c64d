/** Helpers for the commits and reads of contract tests. */
import type {
  CommitEntry,
  CommitOutcome,
  LogEntry,
  OwnerToken,
  SnapshotStore,
  StoredSnapshot,
} from '../../runtime/snapshots/snapshot-store.js';

export const TYPE = 'pods';
export const bytes = (text: string): Uint8Array => Buffer.from(text);
export const text = (value: Uint8Array | undefined) =>
  value === undefined ? undefined : Buffer.from(value).toString();

/** Claims slot 0 (or another) of a type. */
export async function owned(store: SnapshotStore, incarnation: string, slot = 0, type = TYPE): Promise<OwnerToken> {
  const token = (await store.claim(type, [slot], incarnation)).get(slot);
  if (!token) throw new Error('the claim of a free slot was refused');
  return token;
}

type More = Partial<Pick<CommitEntry, 'slot' | 'guards' | 'askId' | 'previous' | 'selectables'>>;

export const put = (token: OwnerToken, key: string, expected: number, body = key, more: More = {}): CommitEntry => ({
  slot: 0,
  token,
  key,
  expected,
  write: { kind: 'put', bytes: bytes(body) },
  ...more,
});

export const del = (token: OwnerToken, key: string, expected: number, more: More = {}): CommitEntry => ({
  ...put(token, key, expected, key, more),
  write: { kind: 'delete', bytes: bytes(`last of ${key}`) },
});

export const checkOnly = (token: OwnerToken, key: string, expected: number, more: More = {}): CommitEntry => ({
  ...put(token, key, expected, key, more),
  write: { kind: 'check' },
});

export const marker = (token: OwnerToken): CommitEntry => ({
  slot: 0,
  token,
  key: undefined,
  expected: undefined,
  write: { kind: 'marker' },
});

/** Commits one entry and returns its outcome. */
export async function commitOne(store: SnapshotStore, entry: CommitEntry, type = TYPE): Promise<CommitOutcome> {
  const [outcome] = await store.commit(type, [entry]);
  if (!outcome) throw new Error('no outcome');
  return outcome;
}

/** Commits one entry that must succeed, and returns its revision. */
export async function revisionOf(store: SnapshotStore, entry: CommitEntry, type = TYPE): Promise<number> {
  const outcome = await commitOne(store, entry, type);
  if (outcome.kind !== 'committed') throw new Error(`expected a commit, got ${JSON.stringify(outcome)}`);
  return outcome.revision;
}

export async function loadAll(store: SnapshotStore, slots?: readonly number[], type = TYPE): Promise<StoredSnapshot[]> {
  const all: StoredSnapshot[] = [];
  for await (const page of store.load(type, slots)) all.push(...page);
  return all.sort((a, b) => (a.key < b.key ? -1 : 1));
}

export async function logAfter(store: SnapshotStore, from: number, type = TYPE): Promise<readonly LogEntry[]> {
  const read = await store.readLog(type, from, 1_000_000);
  if (read.kind === 'behind') throw new Error(`the log begins at ${read.oldest}, not after ${from}`);
  return read.entries;
}

/**
 * Returns the objects changed since revision `at`, each as its `revision body` at that time. Reads in pages. Returns
 * undefined if the store no longer has that history.
 */
export async function pastAt(
  store: SnapshotStore,
  at: number,
  pieces = 2,
): Promise<Record<string, string> | undefined> {
  const found: Record<string, string> = {};
  for (let from = at; ;) {
    const read = await store.readPast(TYPE, at, from, pieces);
    if (read.kind === 'behind') return undefined;
    for (const { key, revision, bytes } of read.states) found[key] ??= bytes ? `${revision} ${text(bytes)}` : 'absent';
    if (!read.upTo) return found;
    from = read.upTo.revision;
  }
}

export async function newestRevision(store: SnapshotStore, type = TYPE): Promise<number> {
  return (await store.newest([type])).get(type)?.revision ?? -1;
}

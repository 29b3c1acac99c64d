/** Reads everything that a store holds of one type, in the same form as the acknowledgements. */
import { isDeepStrictEqual } from 'node:util';
import type { LogEntry, SnapshotStore, StoreType } from '../../../runtime/snapshots/snapshot-store.js';
import { digestOf, isBodyOf } from './body.js';
import type { AcknowledgedEntry } from './acknowledgements.js';

export interface TypeContent {
  readonly storeGeneration: number;
  readonly newest: number;
  /** Starts at the oldest retained entry. */
  readonly log: readonly AcknowledgedEntry[];
  /** The revision and digest of each key. */
  readonly state: ReadonlyMap<string, readonly [number, string]>;
  /** Data that matches no write. */
  readonly garbled: readonly string[];
}

export async function contentOf(store: SnapshotStore, type: StoreType): Promise<TypeContent> {
  const head = (await store.newest([type])).get(type);
  const garbled: string[] = [];
  const digest = (key: string, revision: number, bytes: Uint8Array): string => {
    if (!isBodyOf(key, bytes)) garbled.push(`${key} at ${revision}`);
    return digestOf(bytes);
  };
  const surveyed = new Map<string, readonly [number, string]>();
  const isSurveyed = store.scan?.(type, ({ key, revision, bytes }) => {
    if (surveyed.has(key)) garbled.push(`${key}, which a survey shows twice`);
    surveyed.set(key, [revision, digestOf(bytes)]);
  });
  const log = (await wholeLog(store, type)).map(
    ({ revision, kind, key = '', bytes }): AcknowledgedEntry => [
      revision,
      kind,
      key,
      bytes ? digest(key, revision, bytes) : '',
    ],
  );
  const state = new Map<string, readonly [number, string]>();
  for await (const page of store.load(type))
    for (const { key, revision, bytes } of page) state.set(key, [revision, digest(key, revision, bytes)]);
  if (isSurveyed && !isDeepStrictEqual(sorted(surveyed), sorted(state))) garbled.push('what a survey shows');
  return { storeGeneration: head?.storeGeneration ?? 0, newest: head?.revision ?? 0, log, state, garbled };
}

const sorted = (state: ReadonlyMap<string, unknown>) => [...state].sort(([a], [b]) => (a < b ? -1 : 1));

async function wholeLog(store: SnapshotStore, type: StoreType): Promise<LogEntry[]> {
  const first = await store.readLog(type, 0, 1);
  const entries: LogEntry[] = [];
  for (let from = first.kind === 'behind' ? first.oldest - 1 : 0; ; from = entries.at(-1)?.revision as number) {
    const read = await store.readLog(type, from, 10_000);
    if (read.kind === 'behind') throw new Error(`the log begins at ${read.oldest}, and not after ${from}`);
    if (read.entries.length === 0) return entries;
    entries.push(...read.entries);
  }
}

/**
 * Returns enough entries to reconstruct the state at the newest revision, and at each one that the log still covers.
 */
export function historyOf({ log, state }: TypeContent): AcknowledgedEntry[] {
  const history = new Map<number, AcknowledgedEntry>();
  for (const [key, [revision, digest]] of state) history.set(revision, [revision, 'put', key, digest]);
  for (const entry of log) history.set(entry[0], entry);
  return [...history.values()].sort(([a], [b]) => a - b);
}

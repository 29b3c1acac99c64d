/** What a store must contain after a power cut, given what it acknowledged before. */
import type { AskRecord } from '../../../runtime/snapshots/snapshot-store.js';
import type { TypeContent } from './store-content.js';
import type { Acknowledgement, RecordedAcknowledgement, AcknowledgedEntry } from './acknowledgements.js';

const ASKS_AGE_MS = 60_000;

type Kept = Extract<Acknowledgement, { t: 'sent' | 'done' }>;

export interface ExpectedType {
  /** The newest acknowledged revision. */
  readonly known: number;
  /** The highest acknowledged store generation. */
  readonly storeGeneration: number;
  /** The acknowledged entries by revision, including those acknowledged after the cut. */
  readonly entries: ReadonlyMap<number, AcknowledgedEntry>;
  /** The asks that may still be retried. */
  readonly asks: readonly AskRecord[];
  /** By slot. */
  readonly epochs: ReadonlyMap<number, number>;
}

/** The values that one guard or record may have. */
export interface ExpectedValue {
  readonly what: 'guard' | 'record';
  readonly type: string;
  readonly name: string;
  readonly values: readonly (string | null)[];
}

export class Expectation {
  readonly #before: readonly RecordedAcknowledgement[];

  /** `life` is the index of the process that is running at the cut. */
  constructor(
    private readonly told: readonly RecordedAcknowledgement[],
    cut: number,
    private readonly life: number,
  ) {
    this.#before = told.filter(({ at }) => at < cut);
  }

  types(): string[] {
    const types = new Set<string>();
    for (const { told } of this.#before) {
      if (told.t === 'opened') for (const type of Object.keys(told.types)) types.add(type);
      else if (told.t === 'committed' || told.t === 'claimed') types.add(told.type);
    }
    return [...types];
  }

  type(name: string): ExpectedType {
    let [known, storeGeneration, nowMs] = [0, 0, 0];
    const asks: (AskRecord & { readonly sentMs: number })[] = [];
    const epochs = new Map<number, number>();
    const knows = (generation: number, revision: number) => {
      storeGeneration = Math.max(storeGeneration, generation);
      known = Math.max(known, revision);
    };
    for (const { told } of this.#before) {
      if (told.t === 'opened' || told.t === 'time') nowMs = Math.max(nowMs, told.nowMs);
      if (told.t === 'opened') knows(told.types[name]?.storeGeneration ?? 0, told.types[name]?.newest ?? 0);
      if (told.t === 'committed' && told.type === name) {
        const { askId, slot, sentMs, entry } = told;
        knows(told.storeGeneration, entry[0]);
        if (askId !== undefined) asks.push({ askId, slot, revision: entry[0], key: entry[2], sentMs });
      }
      if (told.t === 'claimed' && told.type === name) {
        knows(told.storeGeneration, 1);
        epochs.set(told.slot, told.epoch);
      }
    }
    const fresh = asks.filter(({ sentMs }) => sentMs >= nowMs - ASKS_AGE_MS);
    return { known, storeGeneration, entries: this.#entries(name), asks: fresh, epochs };
  }

  /** If a process's unacknowledged writes survive its exit, the next process reports them when it opens the store. */
  #entries(name: string): Map<number, AcknowledgedEntry> {
    const entries = new Map<number, AcknowledgedEntry>();
    for (const { told, life } of this.told) {
      if (life > this.life + 1) break;
      if (told.t === 'opened') for (const entry of told.types[name]?.history ?? []) entries.set(entry[0], entry);
      if (told.t === 'committed' && told.type === name && life <= this.life) entries.set(told.entry[0], told.entry);
    }
    return entries;
  }

  values(): ExpectedValue[] {
    const found = new Map<string, ExpectedValue>();
    for (const { told } of this.#before) {
      if (told.t !== 'sent' && told.t !== 'done') continue;
      const id = `${told.what} ${told.type} ${told.name}`;
      found.set(id, { ...told, values: valuesAfter(found.get(id)?.values, told) });
    }
    return [...found.values()];
  }
}

/**
 * Before the first acknowledgement the value may be absent or left from an earlier recording, so any value is accepted.
 */
function valuesAfter(values: readonly (string | null)[] | undefined, told: Kept): readonly (string | null)[] {
  return told.t === 'done'
    ? [told.value]
    : values === undefined
      ? []
      : values.length === 0
        ? []
        : [...values, told.value];
}

/**
 * Describes how the content differs from what is expected, or returns undefined. `lost:` means that an acknowledged
 * write is missing.
 */
export function findMismatch(type: string, content: TypeContent, expected: ExpectedType): string | undefined {
  const { newest, log, storeGeneration, garbled } = content;
  if (newest < expected.known)
    return `lost: ${type} ends at revision ${newest}, and ${expected.known} was acknowledged`;
  if (garbled.length > 0) return `wrong: ${type} has bytes that nobody wrote (${garbled.join(', ')})`;
  if (storeGeneration <= expected.storeGeneration)
    return `wrong: ${type} has generation ${storeGeneration}, and ${expected.storeGeneration} was told before the cut`;
  const oldest = log[0]?.[0] ?? 0;
  if (newest > 0 && log.at(-1)?.[0] !== newest) return `wrong: the log of ${type} doesn't end at ${newest}`;
  for (const [i, entry] of log.entries()) {
    if (entry[0] !== oldest + i) return `wrong: the log of ${type} has ${entry[0]} where ${oldest + i} should be`;
    const known = expected.entries.get(entry[0]);
    if (known ? !sameEntry(entry, known) : entry[0] <= expected.known && entry[1] !== 'marker')
      return `wrong: ${type} has ${JSON.stringify(entry)} where ${JSON.stringify(known)} was acknowledged`;
  }
  return whyOtherState(type, content, expected);
}

const sameEntry = (a: AcknowledgedEntry, b: AcknowledgedEntry): boolean => a.every((field, i) => field === b[i]);

function whyOtherState(
  type: string,
  { newest, log, state }: TypeContent,
  { entries }: ExpectedType,
): string | undefined {
  const all = new Map([...entries].filter(([revision]) => revision <= newest));
  for (const entry of log) if (!all.has(entry[0])) all.set(entry[0], entry);
  const wanted = new Map<string, string>();
  for (const [revision, kind, key, digest] of [...all.values()].sort(([a], [b]) => a - b)) {
    if (kind === 'put') wanted.set(key, `${revision} ${digest}`);
    if (kind === 'delete') wanted.delete(key);
  }
  for (const [key, found] of state)
    if (wanted.get(key) !== found.join(' '))
      return `wrong: ${type} ${key} is at ${found.join(' ')} instead of ${wanted.get(key) ?? 'gone'}`;
  for (const key of wanted.keys()) if (!state.has(key)) return `lost: ${type} ${key} at ${wanted.get(key)}`;
  return undefined;
}

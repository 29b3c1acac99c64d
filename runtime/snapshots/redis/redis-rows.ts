/** Encodes batches for the Redis scripts, and decodes outcomes, log entries and snapshots. */
import { slotOf } from '../slots.js';
import {
  type AskRecord,
  type CommitEntry,
  type CommitOutcome,
  formatToken,
  type LogEntry,
  type OwnerToken,
  type PastRead,
  pastStateOf,
  type Selectables,
  type StoredSnapshot,
  type StoreType,
} from '../snapshot-store.js';
import { changedMembers } from './index-members.js';
import { bucketKey } from './redis-keys.js';
import { bufferOf } from '../../../schemas/meta/buffer-of.js';

const KINDS = ['put', 'delete', 'marker'] as const;

interface Meta {
  /** `p`: the previous selectables. `s`: the new selectables. */
  readonly p?: Selectables;
  readonly s?: Selectables;
}

export interface EncodedBatch {
  /** Whether any key is in a slot other than the one that its hash gives. */
  readonly mixed: boolean;
  /** The script's arguments after the settings. */
  readonly args: (string | Buffer)[];
}

/**
 * The request that made a batch entry, or 0 if there is none. A parallel list holds the revisions of those that
 * committed.
 */
type EncodedAsk = readonly [askId: string, slot: number, key: string] | 0;

export function encodeBatch(type: StoreType, entries: readonly CommitEntry[]): EncodedBatch {
  const tokens = new Tokens();
  const bodies: (string | Buffer)[] = [];
  let mixed = false;
  let anyAsk = false;
  const asks: EncodedAsk[] = [];
  const rows = entries.map((entry) => {
    const { slot, key, expected, write, askId, guards, isTerminating = false } = entry;
    if (write.kind === 'put' || write.kind === 'delete') bodies.push(encodeKeyAndMeta(entry), bufferOf(write.bytes));
    if (write.kind === 'put' && slotOf(type, key as string) !== slot) mixed = true;
    const isAsk = askId !== undefined && key !== undefined;
    anyAsk ||= isAsk;
    asks.push(isAsk ? [askId, slot, key] : 0);
    const flat = guards?.flatMap(({ name, value }) => [name, value ?? false]) ?? [];
    const members = changedMembers(type, entry);
    const bucket = key === undefined ? '' : bucketKey(key);
    return [
      slot,
      tokens.indexOf(entry.token),
      key ?? '',
      bucket,
      expected ?? -1,
      write.kind,
      flat,
      members,
      isTerminating,
    ];
  });
  return { mixed, args: [JSON.stringify([tokens.texts, rows]), anyAsk ? JSON.stringify(asks) : '', ...bodies] };
}

/**
 * Deduplicates the tokens of a batch. Entries of one shard share a token object, so it is looked up by identity first.
 */
class Tokens {
  readonly texts: string[] = [];
  readonly #known = new Map<OwnerToken, number>();

  indexOf(token: OwnerToken): number {
    return this.#known.get(token) ?? this.#add(token);
  }

  #add(token: OwnerToken): number {
    const text = formatToken(token);
    const at = this.texts.indexOf(text);
    const index = at < 0 ? this.texts.push(text) - 1 : at;
    this.#known.set(token, index);
    return index;
  }
}

/** Decodes the committed requests of one batch from an entry of the `:asks` stream. */
export function decodeAsks(asks: Buffer, revisions: Buffer): AskRecord[] {
  const at = revisions.toString('latin1').split(',');
  return (JSON.parse(asks.toString()) as EncodedAsk[]).flatMap((ask, i) =>
    ask !== 0 && at[i] ? [{ askId: ask[0], slot: ask[1], revision: Number(at[i]), key: ask[2] }] : [],
  );
}

/** Encodes the key, a newline and the selectables. */
const encodeKeyAndMeta = (entry: CommitEntry): string => `${entry.key ?? ''}\n${metaOf(entry)}`;

const metaOf = ({ previous, selectables }: CommitEntry): string =>
  previous || selectables ? JSON.stringify({ p: previous, s: selectables } satisfies Meta) : '';

/** The reply of COMMIT if the run id matched. */
export type CommitAnswer = readonly [0, number, number, number, readonly EncodedOutcome[]];
type EncodedOutcome = number | readonly ['o' | 'f'] | readonly ['c', number] | readonly ['g', number, string | null];

export function decodeOutcomes(
  entries: readonly CommitEntry[],
  [, storeGeneration, newest, , outcomes]: CommitAnswer,
): CommitOutcome[] {
  return outcomes.map((outcome, i): CommitOutcome => {
    // A check takes no revision and reports the latest one.
    if (typeof outcome === 'number') return { kind: 'committed', storeGeneration, revision: outcome || newest };
    if (outcome[0] === 'c') return { kind: 'conflict', found: outcome[1] };
    if (outcome[0] === 'f') return { kind: 'full', lacksMemory: true };
    const guard = outcome[0] === 'g' ? entries[i]?.guards?.[outcome[1]] : undefined;
    return guard ? { kind: 'guard-failed', guard, found: outcome[2] ?? null } : { kind: 'not-owner' };
  });
}

/**
 * One entry of the log stream. Its fields alternate between names and values, in the order that the script writes them.
 */
export type LogRow = readonly [id: Buffer, fields: readonly Buffer[]];

export function decodeLogEntry([id, fields]: LogRow): LogEntry {
  const [header, note, body] = [fields[1], fields[3], fields[5]] as [Buffer, Buffer, Buffer];
  const kind = KINDS[header[0] as number] ?? 'marker';
  const end = note.indexOf(10);
  const meta = note.subarray(end + 1).toString();
  const { p: previous, s: selectables } = meta === '' ? {} : (JSON.parse(meta) as Meta);
  return {
    revision: Number.parseInt(id.toString('latin1'), 10),
    storeGeneration: header.readDoubleLE(3),
    kind,
    key: kind === 'marker' ? undefined : note.toString('utf8', 0, end),
    bytes: kind === 'marker' ? undefined : body,
    previous,
    selectables,
    previousRevision: header.readDoubleLE(11),
  };
}

/** The reply of READ_PAST. */
export type PastAnswer = readonly [behind: number, revision: number, storeGeneration: number, ...rows: Buffer[]];

export function decodePastRead([behind, revision, storeGeneration, ...rows]: PastAnswer): PastRead {
  if (behind) return { kind: 'behind' };
  const states = [];
  for (let i = 0; i < rows.length; i += 3) {
    const [key, head, body] = rows.slice(i, i + 3) as [Buffer, Buffer, Buffer];
    const name = key.toString();
    states.push(pastStateOf(name, head.length > 0 ? decodeSnapshot(name, body, head) : undefined));
  }
  return { kind: 'states', states, upTo: revision > 0 ? { storeGeneration, revision } : undefined };
}

export function decodeSnapshot(key: string, bytes: Buffer, head: Buffer): StoredSnapshot {
  return {
    key,
    slot: head.readUInt16LE(0),
    revision: head.readDoubleLE(2),
    storeGeneration: head.readDoubleLE(10),
    bytes,
  };
}

export interface StoredClaim {
  readonly token: OwnerToken;
  readonly held: boolean;
}

/** Parses a stored claim: `7.3.host~abc`, or `-7.3.host~abc` if it was released or voided. */
export function parseClaim(text: string): StoredClaim | undefined {
  const [, minus, storeGeneration, epoch, incarnation] = /^(-?)(\d+)\.(\d+)\.(.*)$/s.exec(text) ?? [];
  if (incarnation === undefined) return undefined;
  return {
    held: minus === '',
    token: { storeGeneration: Number(storeGeneration), epoch: Number(epoch), incarnation },
  };
}

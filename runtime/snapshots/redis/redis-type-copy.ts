/** Copies one type between two Redis servers, byte for byte, so encrypted objects stay encrypted. */
import { scanHash } from './scan-hash.js';
import type { TypeCopy } from '../servers/store-server.js';
import type { StoredSnapshot, StoreType } from '../snapshot-store.js';
import { HEAD_MARK } from './commit-script.js';
import { FILL, FILL_LOG, READ_STREAM } from './move-scripts.js';
import { ADD_TYPE } from './record-scripts.js';
import { bucketKey, clusterTag, typeTag } from './redis-keys.js';
import { decodeLogEntry, type LogRow } from './redis-rows.js';
import type { RedisScript } from './redis-script.js';
import type { RedisServer } from './redis-server.js';

type Argument = string | number | Buffer;

const PAGE_ENTRIES_MAX = 512;
const PAGE_BYTES_MAX = 1_048_576;

const command = (name: string, suffix: string, ...args: readonly Argument[]): Argument[] => [
  name,
  suffix,
  args.length,
  ...args,
];

export class RedisTypeCopy implements TypeCopy {
  /** The last revision to copy. By default, the copy follows the log to its end. */
  upTo = Number.POSITIVE_INFINITY;
  readonly #tag: string;
  #revision = 0;
  #askId = '0-0';

  constructor(
    private readonly from: RedisServer,
    private readonly to: RedisServer,
    private readonly move: { readonly type: StoreType; readonly number: number },
    /** The source's latest revision before the objects were read. */
    private readonly start: number,
  ) {
    this.#tag = typeTag(from.cluster, move.type);
  }

  async *copyObjects(): AsyncIterable<void> {
    await this.to.store.run(ADD_TYPE, clusterTag(this.to.cluster), [this.move.type]);
    for await (const page of this.from.store.load(this.move.type)) {
      const put = (each: StoredSnapshot): Argument[] =>
        command('HSET', bucketKey(each.key), each.key, Buffer.from(each.bytes), HEAD_MARK + each.key, encodeHead(each));
      await this.#fill(FILL, page.flatMap(put));
      yield;
    }
  }

  async copyChanges(): Promise<boolean> {
    const ends = await Promise.all([this.#copyLog(), this.#copyAsks()]);
    return ends.every(Boolean);
  }

  async #copyLog(): Promise<boolean> {
    if (this.#revision >= this.upTo) return true;
    const last = Number.isFinite(this.upTo) ? `${this.upTo}-0` : '+';
    const [isEnd, ...rows] = await this.#readStream(':log', `${this.#revision}-0`, last);
    const args: Argument[] = [];
    for (const row of rows) {
      const { revision, key } = decodeLogEntry(row);
      // Entries up to `start` are only history, so they may be trimmed before they are copied.
      if (revision > Math.max(this.#revision, this.start) + 1) throw this.#tooFastError();
      this.#revision = revision;
      args.push(revision, key !== undefined && revision > this.start ? bucketKey(key) : '', row[1].length, ...row[1]);
    }
    if (rows.length > 0) await this.#fill(FILL_LOG, args);
    if (isEnd && Number.isFinite(this.upTo) && this.#revision < this.upTo) throw this.#tooFastError();
    return isEnd === 1;
  }

  async #copyAsks(): Promise<boolean> {
    if (Number.isFinite(this.upTo)) return true; // The record has no position that matches a revision.
    const [isEnd, ...rows] = await this.#readStream(':asks', this.#askId, '+');
    if (rows.length === 0) return true;
    this.#askId = rows.at(-1)![0].toString();
    await this.#fill(
      FILL,
      rows.flatMap(([id, fields]) => command('XADD', ':asks', id, ...fields)),
    );
    return isEnd === 1;
  }

  async copyFences(): Promise<void> {
    const reader = await this.from.store.reader();
    const generations = (await reader.call('LRANGE', `${this.#tag}:gens`, 0, -1)) as string[];
    await this.#fill(FILL, [
      ...command('DEL', ':gens'),
      ...command('DEL', ':claims'),
      ...generations.flatMap((record) => command('RPUSH', ':gens', record)),
    ]);
    await this.copyMeta();
    for (const suffix of [':claims', ':guards']) await this.#copyHash(suffix);
  }

  /** Copies the store generation, and what commits have recorded about the type. */
  async copyMeta(): Promise<void> {
    const meta = (await (await this.from.store.reader()).call('HGETALL', `${this.#tag}:meta`)) as string[];
    const set = (field: string, i: number): Argument[] =>
      i % 2 === 0 && !FIELDS_OF_SERVER.has(field) ? command('HSET', ':meta', field, meta[i + 1]!) : [];
    await this.#fill(FILL, meta.flatMap(set));
  }

  async #copyHash(suffix: string): Promise<void> {
    const reader = await this.from.store.reader();
    for await (const fields of scanHash(reader, this.#tag + suffix))
      await this.#fill(FILL, command('HSET', suffix, ...fields));
  }

  async #readStream(suffix: string, after: string, last: string): Promise<[isEnd: number, ...rows: LogRow[]]> {
    const args = [suffix, after, last, PAGE_ENTRIES_MAX, PAGE_BYTES_MAX];
    return (await (await this.from.store.reader()).read(READ_STREAM, this.#tag, args)) as [number, ...LogRow[]];
  }

  async #fill(script: RedisScript, args: readonly Argument[]): Promise<void> {
    const filled = await this.to.store.run(script, this.#tag, [this.move.number, ...args]).catch((error: Error) => {
      throw error.message.startsWith('OOM') ? new Error('the target is out of memory: increase its maxmemory') : error;
    });
    if (filled !== 1) throw new Error('the move stalled, and another process has undone it');
  }

  #tooFastError(): Error {
    return new Error(`the change log of ${this.move.type} was trimmed before it was copied: retry under less load`);
  }
}

/** The fields of a type's `:meta` that describe one server's copy. */
const FIELDS_OF_SERVER = new Set(['run', 'rev', 'first', 'bytes', 'move', 'state']);

/** Without a commit time, the object's next change saves its previous state, as for any old object. */
function encodeHead({ slot, revision, storeGeneration }: StoredSnapshot): Buffer {
  const head = Buffer.alloc(18);
  head.writeUInt16LE(slot, 0);
  head.writeDoubleLE(revision, 2);
  head.writeDoubleLE(storeGeneration, 10);
  return head;
}

/**
 * The history on disk: one file per hour and run of the agent, named `HOUR-RUN.fine`, to which blocks are appended. Two
 * hours later it is replaced by `HOUR-RUN.coarse`. A block is its length followed by gzipped JSON. Nothing is appended
 * after a write that may have been cut short, so damage is always at the end of a file.
 */
import { appendFile, mkdir, readdir, readFile, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { writeFileAtomic } from '../../../../runtime/process/atomic-file.js';
import { history, type UsageRecord } from '../../../../schemas/messages/history.js';
import { RecordMerger } from './record-merger.js';

interface HistoryFile {
  readonly name: string;
  readonly stem: string;
  /** Its blocks were written during the hour from this Unix time. */
  readonly hourSeconds: number;
}

const HOUR = 3_600;
/** A block is written at most this long after its first sample. */
const BLOCK_SECONDS_MAX = 300;
const BYTES_MAX = 64 * 1024 ** 2;
/** Even a small file takes this much of the disk. */
const FILE_BYTES_MIN = 4_096;
const LENGTH_BYTES = 4;
const FILE_NAME = /^((\d{10})-\d+)\.(fine|coarse)$/;

function encodeBlock(records: readonly UsageRecord[]): Buffer {
  const packed = gzipSync(JSON.stringify(records));
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32BE(packed.length);
  return Buffer.concat([length, packed]);
}

function* decodeBlocks(bytes: Buffer): Generator<UsageRecord> {
  for (let at = 0; at + LENGTH_BYTES < bytes.length;) {
    const end = at + LENGTH_BYTES + bytes.readUInt32BE(at);
    let records: UsageRecord[];
    try {
      records = JSON.parse(gunzipSync(bytes.subarray(at + LENGTH_BYTES, end)).toString()) as UsageRecord[];
    } catch {
      return; // A crash or a full disk cut the block short.
    }
    yield* records;
    at = end;
  }
}

/** Calls of `append` and `compact` must not overlap. */
export class HistoryFiles {
  #run: number | undefined;

  constructor(
    private readonly directory: string,
    private readonly bytesMax = BYTES_MAX,
  ) {}

  /** Does not flush the file: a power failure may lose the last blocks. */
  async append(records: readonly UsageRecord[], nowMs: number): Promise<void> {
    const run = this.#run ?? Math.floor(nowMs);
    this.#run = undefined;
    const hour = String(Math.floor(nowMs / 1_000 / HOUR) * HOUR).padStart(10, '0');
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    await appendFile(path.join(this.directory, `${hour}-${run}.fine`), encodeBlock(records), { mode: 0o600 });
    this.#run = run;
  }

  /** Visits the records of the files that may have samples of the range, oldest first. */
  async read(
    sinceSeconds: number,
    untilSeconds: number,
    visit: (record: UsageRecord) => void,
    signal?: AbortSignal,
  ): Promise<void> {
    for (const { stem, hourSeconds } of new Map((await this.#list()).map((file) => [file.stem, file])).values()) {
      if (hourSeconds + HOUR < sinceSeconds || hourSeconds - BLOCK_SECONDS_MAX > untilSeconds) continue;
      signal?.throwIfAborted();
      // In this order, a file that is being replaced is read exactly once.
      const bytes = (await this.#read(`${stem}.fine`)) ?? (await this.#read(`${stem}.coarse`));
      for (const record of decodeBlocks(bytes ?? Buffer.alloc(0))) visit(record);
    }
  }

  /** Deletes what is too old or exceeds the budget, oldest first, and merges old samples. */
  async compact(nowMs: number): Promise<void> {
    const ageOf = ({ hourSeconds }: HistoryFile) => nowMs / 1_000 - hourSeconds - HOUR;
    const kept: HistoryFile[] = [];
    let bytes = 0;
    for (const file of (await this.#list()).reverse()) {
      bytes += Math.max(FILE_BYTES_MIN, (await stat(path.join(this.directory, file.name))).size);
      if (bytes > this.bytesMax || ageOf(file) > history.retentionSeconds)
        await rm(path.join(this.directory, file.name));
      else kept.push(file);
    }
    for (const file of kept)
      if (file.name.endsWith('.fine') && ageOf(file) > history.fineSeconds) await this.#coarsen(file);
  }

  async #coarsen({ name, stem }: HistoryFile): Promise<void> {
    const merger = new RecordMerger(history.coarseSeconds);
    for (const record of decodeBlocks((await this.#read(name)) ?? Buffer.alloc(0))) merger.add(record);
    await writeFileAtomic(path.join(this.directory, `${stem}.coarse`), encodeBlock(merger.records), 0o600);
    await rm(path.join(this.directory, name));
  }

  #read(name: string): Promise<Buffer | undefined> {
    return readFile(path.join(this.directory, name)).catch(unlessMissing);
  }

  async #list(): Promise<HistoryFile[]> {
    const names = (await readdir(this.directory).catch(unlessMissing)) ?? [];
    return names.sort().flatMap((name) => {
      const [, stem, hour] = FILE_NAME.exec(name) ?? [];
      return stem ? [{ name, stem, hourSeconds: Number(hour) }] : [];
    });
  }
}

function unlessMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
  return undefined;
}

/**
 * The files of one run: `ID.json` with its metadata, `ID.OFFSET.zst` for each segment, and `ID.OFFSET.open` with the
 * newest records, which are not compressed yet. Offsets count the bytes of the run's CRI text; a gap counts as one.
 */
import { readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../../../runtime/process/atomic-file.js';
import type { GapReason, LogGap, LogRun } from '../../../../schemas/logs/log-run.js';
import {
  earlier,
  type Extent,
  extentOf,
  joinExtents,
  later,
  NEWLINE,
} from '../../../../node-agent/log-files/cri-text.js';
import type { LogFile } from '../../../../node-agent/containers/container-runtime.js';
import type { ArchivedRun } from '../log-archive.js';
import { type ArchiveUsage, onDisk } from './archive-usage.js';
import type { FilePosition } from '../../../../node-agent/log-files/rotated-file-reader.js';
import { appendFrame, appendWhole, flushFile, type Frame, recoverFrames } from './segment-file.js';

export interface RunMetadata {
  readonly run: LogRun;
  readonly file?: LogFile | undefined;
  /** The state when the metadata was saved. A later frame's header supersedes it. */
  readonly sealedOffset: number;
  readonly position?: FilePosition | undefined;
  readonly lastTime?: string | undefined;
  /** Everything before its offset has been deleted. */
  readonly dropped?: LogGap | undefined;
  readonly gaps: readonly LogGap[];
  readonly isComplete?: boolean;
  /** When the container was removed. */
  readonly releasedMs?: number | undefined;
  readonly hasCollectorFile?: boolean;
}

export interface Segment {
  readonly file: string;
  readonly frames: Frame[];
}

export interface RunContext {
  readonly directory: string;
  readonly usage: ArchiveUsage;
  /** A segment is the unit of deletion, so it is bounded in size and in the time that it spans. */
  readonly segmentBytes: number;
  readonly segmentMs: number;
}

/** Beyond this, the oldest two gaps become one. */
const GAPS_MAX = 100;

const lengthOf = ({ frames }: Segment): number => frames.at(-1)!.at + frames.at(-1)!.size;

export class StoredRun {
  readonly segments: Segment[] = [];
  /** The records in the open file. */
  open: Extent | undefined;
  /** Where the open file starts. */
  sealedOffset: number;
  /** The source's position at `sealedOffset`. */
  position: FilePosition | undefined;
  lastTime: string | undefined;
  diskBytes = 0;

  constructor(
    private readonly context: RunContext,
    public metadata: RunMetadata,
  ) {
    ({ sealedOffset: this.sealedOffset, position: this.position, lastTime: this.lastTime } = metadata);
    this.#account();
  }

  get id(): string {
    return this.metadata.run.id;
  }

  get openFile(): string {
    return this.#fileOf(`${this.sealedOffset}.open`);
  }

  /** The time of the oldest record that is left. */
  get firstTime(): string | undefined {
    return (this.segments[0]?.frames[0] ?? this.open)?.since;
  }

  describe(): ArchivedRun {
    const { run, isComplete = false } = this.metadata;
    return { ...run, endOffset: this.sealedOffset + (this.open?.bytes ?? 0), lastTime: this.lastTime, isComplete };
  }

  /** Adopts the files that an earlier process left, given as `OFFSET.EXTENSION` in any order. */
  recover(suffixes: readonly string[]): void {
    for (const suffix of suffixes.toSorted((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10))) {
      const file = this.#fileOf(suffix);
      const isLive = suffix.endsWith('.zst') && Number.parseInt(suffix, 10) >= (this.metadata.dropped?.offset ?? 0);
      const frames = isLive ? recoverFrames(file) : [];
      if (frames.length > 0) this.segments.push({ file, frames });
      else if (!suffix.endsWith('.open')) rmSync(file);
    }
    for (const { offset, bytes, position, until } of this.segments.flatMap(({ frames }) => frames)) {
      this.lastTime = later(this.lastTime ?? '', until);
      if (offset + bytes > this.sealedOffset) [this.sealedOffset, this.position] = [offset + bytes, position];
    }
    for (const file of suffixes.filter((suffix) => suffix.endsWith('.open')).map((suffix) => this.#fileOf(suffix)))
      if (file === this.openFile) this.#recoverOpen();
      else rmSync(file);
    this.#account();
  }

  /** With `isDurable`, the metadata and the newest segment survive a power failure. */
  update(changes: Partial<RunMetadata>, isDurable = false): void {
    const { sealedOffset, position, lastTime } = this;
    this.metadata = { ...this.metadata, ...changes, sealedOffset, position, lastTime };
    this.context.usage.changed.add(this.id);
    const [file, text] = [this.#fileOf('json'), JSON.stringify(this.metadata)];
    if (isDurable) {
      const newest = this.segments.at(-1);
      if (newest) flushFile(newest.file);
      return writeFileAtomicSync(file, text, 0o600);
    }
    writeFileSync(`${file}.new`, text, { mode: 0o600 });
    renameSync(`${file}.new`, file);
  }

  append(records: Buffer): void {
    if (records.length === 0) return;
    appendWhole(this.openFile, this.open?.bytes ?? 0, records);
    this.open = joinExtents(this.open, this.#count(records));
    this.#account();
  }

  /** Compresses the open records and `more` into a frame, which is the checkpoint of the source at `position`. */
  seal(position: FilePosition | undefined, more?: Buffer): void {
    const { openFile, open } = this;
    const extent = more?.length ? joinExtents(open, this.#count(more)) : open;
    if (!extent) {
      if (JSON.stringify(position) === JSON.stringify(this.position)) return;
      this.position = position;
      return this.update({});
    }
    const stored = open ? readFileSync(openFile) : Buffer.alloc(0);
    const text = more?.length ? Buffer.concat([stored, more]) : stored;
    const newest = this.#segmentWithRoom(extent);
    const file = newest?.file ?? this.#fileOf(`${this.sealedOffset}.zst`);
    const header = { ...extent, offset: this.sealedOffset, position };
    const frame = { ...appendFrame(file, newest ? lengthOf(newest) : 0, header, text), position: undefined };
    if (newest) newest.frames.push(frame);
    else this.segments.push({ file, frames: [frame] });
    [this.open, this.position, this.sealedOffset] = [undefined, position, this.sealedOffset + extent.bytes];
    rmSync(openFile, { force: true });
    this.#account();
  }

  /** Records that lines before `until` never reached the archive. Call after `seal`. */
  addGap(reason: GapReason, until: string, lines?: number): void {
    const gap = {
      offset: this.sealedOffset++,
      reason,
      since: earlier(this.lastTime ?? until, until),
      until,
      ...(lines && { lines }),
    };
    const gaps = [...this.metadata.gaps, gap];
    if (gaps.length > GAPS_MAX) gaps.splice(0, 2, { ...gaps[0]!, until: gaps[1]!.until, lines: undefined });
    this.lastTime = later(this.lastTime ?? '', until);
    this.context.usage.countLoss(reason, lines);
    this.update({ gaps });
  }

  /** Deletes the oldest `count` segments and returns the number of their lines. */
  drop(reason: GapReason, count: number): number {
    const segments = this.segments.splice(0, count);
    const frames = segments.flatMap((segment) => segment.frames);
    const last = frames.at(-1);
    if (!last) return 0;
    const { since, until, lines } = frames.reduce<Extent>(joinExtents, { ...last, lines: 0 });
    const { dropped: before, gaps } = this.metadata;
    const offset = last.offset + last.bytes;
    const dropped = { offset, reason, since: before?.since ?? since, until, lines: (before?.lines ?? 0) + lines };
    this.context.usage.countLoss(reason, lines);
    // The files go first, because a full disk has no room for the metadata until then.
    for (const { file } of segments) rmSync(file, { force: true });
    this.#account();
    this.update({ dropped, gaps: gaps.filter((gap) => gap.offset >= offset) });
    return lines;
  }

  remove(): void {
    const files = [this.#fileOf('json'), this.openFile, ...this.segments.splice(0).map(({ file }) => file)];
    for (const file of files) rmSync(file, { force: true });
    this.context.usage.diskBytes -= this.diskBytes;
  }

  #fileOf(suffix: string): string {
    return path.join(this.context.directory, `${this.id}.${suffix}`);
  }

  #segmentWithRoom({ until }: Extent): Segment | undefined {
    const newest = this.segments.at(-1);
    if (!newest || lengthOf(newest) >= this.context.segmentBytes) return undefined;
    return Date.parse(until) - Date.parse(newest.frames[0]!.since) < this.context.segmentMs ? newest : undefined;
  }

  /** A power failure leaves zeros where data had not been written. The source still has what is cut off. */
  #recoverOpen(): void {
    const stored = readFileSync(this.openFile);
    const zeros = stored.indexOf(Buffer.alloc(512));
    const valid = zeros < 0 ? stored : stored.subarray(0, zeros);
    const text = valid.subarray(0, valid.lastIndexOf(NEWLINE) + 1);
    if (text.length < stored.length) truncateSync(this.openFile, text.length);
    if (text.length === 0) return;
    this.open = extentOf(text);
    this.lastTime = later(this.lastTime ?? '', this.open.until);
  }

  #count(records: Buffer): Extent {
    const { usage } = this.context;
    const extent = extentOf(records);
    usage.archivedLines += extent.lines;
    usage.archivedBytes += extent.bytes;
    usage.changed.add(this.id);
    this.lastTime = later(this.lastTime ?? '', extent.until);
    return extent;
  }

  #account(): void {
    const bytes = this.segments.reduce(
      (sum, segment) => sum + onDisk(lengthOf(segment)),
      onDisk(this.open?.bytes ?? 0),
    );
    this.context.usage.diskBytes += bytes + onDisk(1) - this.diskBytes;
    this.diskBytes = bytes + onDisk(1);
  }
}

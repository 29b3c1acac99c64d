/**
 * Moves one run's lines from their source into the archive, exactly once. After a restart, it reads again from the last
 * checkpoint and skips as many records as the open file holds. If any method throws, the capture must be replaced.
 */
import { linesOf, timeAt } from '../../../../node-agent/log-files/cri-text.js';
import { decodeLines } from './decode-lines.js';
import { PieceJoiner, splitRecords } from './piece-joiner.js';
import { type Chunk, RotatedFileReader } from '../../../../node-agent/log-files/rotated-file-reader.js';
import type { StoredRun } from './stored-run.js';

/** Larger frames compress hardly better, and a search reads whole frames. */
const FRAME_BYTES = 1024 ** 2;

export class Capture {
  readonly #reader: RotatedFileReader | undefined;
  readonly #joiner = new PieceJoiner();
  /** Records that the source will deliver again: a number of them, or those up to a time. */
  #repeatedLines = 0;
  #repeatedUntil: string | undefined;
  /** The source may have deleted lines before the next one. */
  #isAfterGap = false;
  #isSealDue = false;

  /** `copy` receives the new lines for log collectors. */
  constructor(
    private readonly stored: StoredRun,
    private readonly copy: (text: Buffer) => void,
  ) {
    const { file } = stored.metadata;
    this.#reader = file && new RotatedFileReader(file, stored.position);
    // Without a position, the records so far were pushed, or are all in the open file.
    if (this.#reader?.hasResumed && (stored.position || stored.sealedOffset === 0))
      this.#repeatedLines = stored.open?.lines ?? 0;
    else {
      this.#repeatedUntil = stored.lastTime;
      this.#isAfterGap = stored.lastTime !== undefined || this.#reader !== undefined;
    }
  }

  /** The source's files were deleted before this capture could read their end. */
  get hasLostSource(): boolean {
    return this.#reader?.exists === false && this.stored.position !== undefined;
  }

  /** Reads up to `chunksMax` chunks of the file. Returns whether more may be waiting. */
  poll(chunksMax: number): boolean {
    const reader = this.#reader;
    for (let i = 0, hasMore = reader?.refresh(); i < chunksMax; i++) {
      // A frame ends between lines, so a long line is read piece by piece until it is complete.
      const chunk = hasMore && reader!.read(this.#isSealDue && this.#joiner.isJoining);
      if (!chunk) {
        this.#repeatedLines = 0; // A power failure may have left the source shorter than the archive.
        return false;
      }
      this.#take(chunk);
    }
    return true;
  }

  push(text: Buffer): void {
    this.#add(text, true);
  }

  /** Compresses the open records now. Does nothing until the source has caught up with them. */
  seal(): void {
    if (this.#repeatedLines > 0) return;
    const rest = this.#joiner.flush();
    if (rest.length > 0) this.copy(splitRecords(rest));
    this.stored.seal(this.#reader?.position ?? this.stored.position, rest);
    this.#isSealDue = false;
  }

  close(): void {
    this.#reader?.close();
  }

  #take({ lines, followsGap, startsFile }: Chunk): void {
    const { text, hasPieces, invalidLines } = decodeLines(this.stored.metadata.file!.format, lines);
    if (followsGap) [this.#isAfterGap, this.#repeatedLines] = [true, 0];
    // The checkpoint must move on before the writer deletes the file that it is in.
    this.#isSealDue ||= startsFile || this.#isAfterGap;
    this.#add(text, hasPieces);
    if (invalidLines === 0 || this.#repeatedLines > 0 || !this.stored.lastTime) return;
    this.seal();
    this.stored.addGap('damaged', this.stored.lastTime, invalidLines);
  }

  #add(text: Buffer, hasPieces: boolean): void {
    if (text.length === 0) return;
    if (this.#isAfterGap) this.#recordGap(timeAt(text, 0));
    const isSplit = hasPieces || this.#joiner.isJoining;
    const records = this.#withoutRepeated(isSplit ? this.#joiner.push(text) : text);
    if (records.length > 0) this.copy(isSplit ? splitRecords(records) : records);
    this.stored.append(records);
    const openBytes = this.stored.open?.bytes ?? 0;
    this.#isSealDue ||= openBytes >= FRAME_BYTES;
    if (this.#repeatedUntil !== undefined) return;
    if (this.#isSealDue && (!this.#joiner.isJoining || openBytes >= 2 * FRAME_BYTES)) this.seal();
  }

  /** If the source still has the last record that was archived, nothing is missing. */
  #recordGap(firstTime: string): void {
    this.#isAfterGap = false;
    if (this.#repeatedUntil !== undefined && firstTime <= this.#repeatedUntil) return;
    // The old position stays, so a crash before the next checkpoint finds the same gap and skips by time.
    this.stored.seal(this.stored.position, this.#joiner.flush());
    this.stored.addGap('rotated', firstTime);
  }

  #withoutRepeated(records: Buffer): Buffer {
    if (this.#repeatedLines === 0 && this.#repeatedUntil === undefined) return records;
    let start = 0;
    for (const line of linesOf(records)) {
      if (this.#repeatedLines > 0) this.#repeatedLines--;
      else if (this.#repeatedUntil === undefined || timeAt(line, 0) > this.#repeatedUntil) {
        this.#repeatedUntil = undefined;
        break;
      }
      start += line.length;
    }
    return records.subarray(start);
  }
}

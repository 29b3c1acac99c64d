/**
 * A log file that is rotated when full. Rotated files are named and deleted as kube-apiserver does it. Lines that
 * arrive together are written in one call.
 */
import { chmod, mkdir, open, readdir, rename, rm, stat, type FileHandle } from 'node:fs/promises';
import path from 'node:path';
import type { Clock } from '../../runtime/process/clock.js';
import { expiredFiles, rotatedFileName } from './rotated-files.js';

export interface FileLimits {
  /** 0 disables rotation. */
  readonly bytesMax: number;
  /** 0 keeps all rotated files. */
  readonly oldFilesMax: number;
  /** 0 disables the age limit. */
  readonly daysMax: number;
}

export interface RotatingFileDependencies {
  readonly clock: Clock;
  /** Called for lines that could not be written. */
  lost(lines: number, cause: Error): void;
  /** Returns the line that records a loss in the file, once the file is writable again. */
  lossLine(lines: number): string;
}

/** The most characters that may be queued for a slow disk. Further lines are dropped. */
const WAITING_MAX = 64 * 1024 * 1024;

export class RotatingFile {
  #handle: FileHandle | undefined;
  #bytes = 0;
  #waiting: string[] = [];
  #waitingChars = 0;
  /** The scheduled write, which will take all queued lines. */
  #next: Promise<void> | undefined;
  #last: Promise<void> = Promise.resolve();
  #lostLines = 0;

  constructor(
    private readonly file: string,
    private readonly limits: FileLimits,
    private readonly deps: RotatingFileDependencies,
  ) {}

  /** Throws if the file is not writable. */
  async open(): Promise<void> {
    await mkdir(path.dirname(this.file), { recursive: true });
    this.#handle = await open(this.file, 'a', 0o600);
    this.#bytes = (await this.#handle.stat()).size;
    await this.#removeOld();
  }

  /** Resolves once the line is written or dropped. */
  write(line: string): Promise<void> {
    if (this.#waitingChars + line.length > WAITING_MAX) {
      this.#lose(1, new Error('the write queue is full because the disk is too slow'));
      return Promise.resolve();
    }
    this.#waiting.push(line);
    this.#waitingChars += line.length;
    if (!this.#next) this.#last = this.#next = this.#last.then(() => this.#writeWaiting());
    return this.#next;
  }

  async close(): Promise<void> {
    await this.#last;
    await this.#handle?.close();
    this.#handle = undefined;
  }

  async #writeWaiting(): Promise<void> {
    const lines = this.#waiting;
    this.#waiting = [];
    this.#waitingChars = 0;
    this.#next = undefined;
    for (let at = 0; at < lines.length;) {
      const end = this.#endOfFile(lines, at);
      await this.#append(lines.slice(at, end));
      at = end;
    }
  }

  /**
   * Returns the index after the last line that fits in one file. A line longer than the limit gets a file of its own.
   */
  #endOfFile(lines: readonly string[], start: number): number {
    const { bytesMax } = this.limits;
    if (bytesMax === 0) return lines.length;
    let room = bytesMax - (this.#bytes + lines[start]!.length > bytesMax ? 0 : this.#bytes);
    let end = start;
    while (end < lines.length && (end === start || lines[end]!.length <= room)) room -= lines[end++]!.length;
    return end;
  }

  async #append(lines: readonly string[]): Promise<void> {
    const unreportedLosses = this.#lostLines;
    const text = unreportedLosses > 0 ? [this.deps.lossLine(unreportedLosses), ...lines] : lines;
    const bytes = Buffer.from(text.join(''));
    try {
      const { bytesMax } = this.limits;
      if (bytesMax > 0 && this.#bytes > 0 && this.#bytes + bytes.length > bytesMax) await this.#rotate();
      this.#handle ??= await open(this.file, 'a', 0o600);
      await this.#handle.appendFile(bytes);
      this.#bytes += bytes.length;
      this.#lostLines -= unreportedLosses;
    } catch (error) {
      await this.#handle?.truncate(this.#bytes).catch(() => {}); // A partial line would corrupt the next.
      this.#lose(lines.length, error as Error);
    }
  }

  #lose(lines: number, cause: Error): void {
    this.#lostLines += lines;
    this.deps.lost(lines, cause);
  }

  async #rotate(): Promise<void> {
    const { mode } = await stat(this.file);
    await rename(this.file, rotatedFileName(this.file, this.deps.clock.now()));
    await this.#handle?.close();
    this.#handle = undefined;
    this.#bytes = 0;
    this.#handle = await open(this.file, 'a', 0o600);
    await chmod(this.file, mode & 0o777);
    await this.#removeOld();
  }

  /** A file that cannot be deleted is tried again after the next rotation. */
  async #removeOld(): Promise<void> {
    const directory = path.dirname(this.file);
    const names = await readdir(directory).catch(() => []);
    for (const name of expiredFiles(names, this.file, this.limits, this.deps.clock.now()))
      await rm(path.join(directory, name), { force: true }).catch(() => {});
  }
}

/**
 * Tracks how much the store's file can still grow, checking about once per second. LMDB's native code may crash on a
 * write to a full disk, so any write that might fill it is rejected. Space past the end of the file is preallocated
 * while it is available, so that deletes still work after other processes have filled the disk. They can do that to any
 * disk in an instant, by preallocating.
 */
import { existsSync, statfsSync, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { Clock } from '../process/clock.js';
import type { Database } from './lmdb-writer.js';
import type { StoreLimits } from './store-limits.js';
import type { SpaceCheck } from './type-ledger.js';

const MiB = 1_048_576;
const CHECK_EVERY_MS = 1_000;
/** Frequent enough for a growing store, and late enough not to delay startup. */
const RESERVE_EVERY_MS = 5_000;
/** For a file system that cannot preallocate. Spawning `fallocate` blocks a large process for 10 ms or more. */
const UNSUPPORTED_RETRY_MS = 600_000;
const RESERVED_BYTES = 64 * MiB;
const ONLY_FOR_DELETES_BYTES = 12 * MiB;
/** Writes are not counted above this much free space. */
const PLENTY_BYTES = 256 * MiB;
/**
 * A safety margin for other processes until the next check, for writes in flight, and for snapshots written while the
 * log is trimmed.
 */
const MARGIN_BYTES = 16 * MiB;
/** Twice what one step of trimming moves. */
const TRIM_BYTES_MIN = 8 * MiB;
/** An allowance for the tree pages that writing one entry may copy. */
const ENTRY_BYTES = 16 * 4_096;
/** The unit of the block count that stat reports. */
const BLOCK_BYTES = 512;

interface Stats {
  readonly pageSize: number;
  readonly lastPageNumber: number;
  readonly treeBranchPageCount: number;
  readonly treeLeafPageCount: number;
  readonly overflowPages: number;
  readonly free: Pick<Stats, 'treeBranchPageCount' | 'treeLeafPageCount' | 'overflowPages'>;
}

export class DiskSpace {
  #checkedMs = Number.NEGATIVE_INFINITY;
  #reservedMs: number;
  #freeDisk = 0;
  /** The size in bytes of the file's unused pages. */
  #unused = 0;
  /** The offset at which the used part of the file ends. */
  #end = 0;
  /** The number of bytes allocated past that offset. */
  #reserved = 0;
  /** The number of bytes that can safely be written before the next check. */
  #safeBytes = 0;

  constructor(
    private readonly file: string,
    private readonly db: Database,
    private readonly clock: Clock,
  ) {
    this.#reservedMs = clock.monotonic();
    this.#measure();
  }

  /** Measures the space again, unless that was done within the last second. */
  refresh(): void {
    if (this.clock.monotonic() - this.#checkedMs >= CHECK_EVERY_MS) this.#measure();
  }

  /** Whether space is so low that creates are rejected. */
  isLow({ freeDiskForCreatesMin }: StoreLimits): boolean {
    return this.#freeDisk + this.#unused < freeDiskForCreatesMin;
  }

  /**
   * Returns a predicate that is true for entries that must be rejected for lack of space. It counts the entries that it
   * accepts, so call it exactly once per entry.
   */
  createSpaceCheck(limits: StoreLimits): SpaceCheck {
    if (this.#isUnprotectedAndLow()) this.#measure();
    else this.refresh();
    const { freeDiskForCreatesMin, freeDiskForUpdatesMin, freeDiskForStartMin } = limits;
    if (this.#freeDisk >= Math.max(PLENTY_BYTES, freeDiskForCreatesMin)) return () => false;
    const available = this.#freeDisk + this.#unused;
    // Statuses must not take the free space that the next start needs.
    const hasRoomForStatus = this.#reserved > this.#freeDisk || this.#freeDisk > freeDiskForStartMin + MARGIN_BYTES;
    return ({ write, expected, isTerminating, isStatus }) => {
      const freeDiskMin = expected === 0 ? freeDiskForCreatesMin : freeDiskForUpdatesMin;
      const mayUseReserve = isTerminating || (isStatus && hasRoomForStatus && this.#safeBytes > ONLY_FOR_DELETES_BYTES);
      if (write.kind === 'put' && !mayUseReserve && available < freeDiskMin) return true;
      if (write.kind === 'check') return false;
      const bytes = ENTRY_BYTES + ('bytes' in write ? write.bytes.byteLength : 0);
      if (bytes > this.#safeBytes) return true;
      this.#safeBytes -= bytes;
      return false;
    };
  }

  /** Trimming writes snapshots before it frees anything. */
  canTrim(): boolean {
    if (this.#isUnprotectedAndLow()) this.#measure();
    return Math.max(this.#reserved, this.#freeDisk) + this.#unused >= TRIM_BYTES_MIN;
  }

  /** Without a reserve, as just after a start, nothing covers the writes between two measurements. */
  #isUnprotectedAndLow(): boolean {
    if (this.#reserved >= MARGIN_BYTES || this.#isMoved()) return false;
    const { bavail, bsize } = statfsSync(this.file);
    return bavail * bsize < PLENTY_BYTES;
  }

  /** A store whose directory was renamed stays open, and the last measurement is all that is known. */
  #isMoved(): boolean {
    return !existsSync(this.file);
  }

  #measure(): void {
    this.#checkedMs = this.clock.monotonic();
    if (this.#isMoved()) return;
    const { bavail, bsize } = statfsSync(this.file);
    const stats = this.db.getStats() as Stats;
    const used = pagesOf(stats) + pagesOf(stats.free) + 2; // Plus the two meta pages.
    this.#freeDisk = bavail * bsize;
    this.#end = (stats.lastPageNumber + 1) * stats.pageSize;
    this.#unused = Math.max(0, this.#end - used * stats.pageSize);
    this.#reserved = statSync(this.file).blocks * BLOCK_BYTES - this.#end;
    this.#safeBytes = Math.max(this.#reserved, this.#freeDisk) - MARGIN_BYTES;
  }

  /**
   * Preallocates space past the end of the file if too little is reserved. Call it periodically. Without `fallocate`,
   * deletes are rejected sooner on a full disk.
   */
  async reserve(): Promise<void> {
    if (this.#isMoved()) return;
    const nowMs = this.clock.monotonic();
    if (nowMs - this.#reservedMs < RESERVE_EVERY_MS) return;
    this.#reservedMs = nowMs;
    this.#measure();
    const wanted = Math.floor(Math.min(RESERVED_BYTES, this.#freeDisk / 4));
    if (this.#reserved >= wanted / 2) return;
    const range = ['--keep-size', '--offset', String(this.#end), '--length', String(wanted)];
    const { runProgram } = await import('../programs/run-program.js');
    await runProgram('fallocate', [...range, this.file]).catch(() => {});
    const allocated = (await stat(this.file).catch(() => undefined))?.blocks ?? 0;
    if (allocated * BLOCK_BYTES < this.#end + wanted / 2) this.#reservedMs = nowMs + UNSUPPORTED_RETRY_MS;
  }
}

const pagesOf = (tree: Stats['free']): number => tree.treeBranchPageCount + tree.treeLeafPageCount + tree.overflowPages;

/** The size and retention limits of a store. Sizes are in bytes and times in milliseconds. */
export interface StoreLimits {
  readonly batchEntriesMax: number;
  readonly batchBytesMax: number;
  /** The size limit for a batch that has a single entry. */
  readonly entryBytesMax: number;
  readonly logEntriesMax: number;
  readonly logBytesMax: number;
  readonly logAgeMaxMs: number;
  /**
   * When an object changes after being unchanged for this long, its previous state is saved. Otherwise that state's log
   * entry could be trimmed less than five minutes after the change.
   */
  readonly settledAfterMs: number;
  /**
   * Request ids are trimmed only by age, never by count, because a retry can arrive for as long as its budget lasts.
   */
  readonly asksAgeMaxMs: number;
  readonly generationsMax: number;
  /** A page of `load` ends at whichever of these two limits is reached first. */
  readonly pageEntriesMax: number;
  readonly pageBytesMax: number;
  /** Creates are rejected below this much free disk space. */
  readonly freeDiskForCreatesMin: number;
  /**
   * Updates are rejected below this much, except those of terminating objects. It is lower than for creates, because
   * deleting may require updates of other objects.
   */
  readonly freeDiskForUpdatesMin: number;
  /** Startup needs this much, because it writes before any client can delete something. */
  readonly freeDiskForStartMin: number;
}

const MiB = 1_048_576;

export const STORE_LIMITS: StoreLimits = {
  batchEntriesMax: 128,
  batchBytesMax: MiB,
  entryBytesMax: 3 * MiB,
  logEntriesMax: 100_000,
  logBytesMax: 256 * MiB,
  logAgeMaxMs: 600_000,
  settledAfterMs: 240_000,
  asksAgeMaxMs: 60_000,
  generationsMax: 64,
  pageEntriesMax: 256,
  pageBytesMax: MiB,
  freeDiskForCreatesMin: 256 * MiB,
  freeDiskForUpdatesMin: 64 * MiB,
  freeDiskForStartMin: 32 * MiB,
};

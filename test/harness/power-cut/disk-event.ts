/**
 * The disk operations and acknowledgements of a process, in the order in which strace saw them. `at` is the event's
 * position in the recording.
 */

/**
 * The event of a write or sync marks its start. `end` marks its completion, because other threads' events may come in
 * between.
 */
export type DiskEvent =
  /** `synced`: the descriptor has O_DSYNC, so the range is durable when the write completes. */
  | {
      readonly kind: 'write';
      readonly path: string;
      readonly offset: number;
      readonly bytes: Buffer;
      readonly synced: boolean;
    }
  /** fsync or fdatasync of a file or a directory. For a directory, it makes the entries durable. */
  | { readonly kind: 'sync'; readonly path: string }
  | { readonly kind: 'truncate'; readonly path: string; readonly size: number }
  | { readonly kind: 'rename'; readonly path: string; readonly to: string }
  | { readonly kind: 'mkdir'; readonly path: string }
  /** The write, sync or rename that started at event `of` has completed. */
  | { readonly kind: 'end'; readonly of: number }
  | { readonly kind: 'told'; readonly line: string }
  /** A new process started. The previous one's threads are gone, but the page cache remains. */
  | { readonly kind: 'life' };

/**
 * The disk operations and acknowledgements of a process, in the order in which strace saw them. `at` is the event's
 * position in the recording.
 */

/** A write or sync has begun at its event; `end` says when it was over, since another thread's may lie between. */
export type DiskEvent =
  /** `synced`: by a descriptor of O_DSYNC, so the range is on the disk when it is over. */
  | {
      readonly kind: 'write';
      readonly path: string;
      readonly offset: number;
      readonly bytes: Buffer;
      readonly synced: boolean;
    }
  /** fsync and fdatasync of a file, or of a folder: then the names in it are on the disk. */
  | { readonly kind: 'sync'; readonly path: string }
  | { readonly kind: 'truncate'; readonly path: string; readonly size: number }
  | { readonly kind: 'rename'; readonly path: string; readonly to: string }
  | { readonly kind: 'mkdir'; readonly path: string }
  /** The write, sync or rename that began at the event `of` is over. */
  | { readonly kind: 'end'; readonly of: number }
  | { readonly kind: 'told'; readonly line: string }
  /** A process began: the former's threads are gone, the machine's memory is not. */
  | { readonly kind: 'life' };

/**
 * The results that a recorded process reports, one JSON line each, at the moment when the store's caller would learn
 * them.
 */

/** One write: `[revision, kind, key, digest of the bytes]`. */
export type AcknowledgedEntry = readonly [number, 'put' | 'delete' | 'marker', string, string];

export type Acknowledgement =
  /** The store's content after it is opened. `history` holds the snapshots as puts, and the log. */
  | { readonly t: 'opened'; readonly nowMs: number; readonly types: Readonly<Record<string, OpenedType>> }
  | {
      readonly t: 'committed';
      readonly type: string;
      readonly storeGeneration: number;
      readonly entry: AcknowledgedEntry;
      readonly askId: string | undefined;
      readonly slot: number;
      readonly sentMs: number;
    }
  | {
      readonly t: 'claimed';
      readonly type: string;
      readonly slot: number;
      readonly storeGeneration: number;
      readonly epoch: number;
    }
  /** A write of a guard or a record. It may be on disk after `sent`, and must be after `done`. */
  | {
      readonly t: 'sent' | 'done';
      readonly what: 'guard' | 'record';
      readonly type: string;
      readonly name: string;
      readonly value: string | null;
    }
  | { readonly t: 'time'; readonly nowMs: number };

export interface OpenedType {
  readonly storeGeneration: number;
  readonly newest: number;
  readonly history: readonly AcknowledgedEntry[];
}

/** An acknowledgement with its position in the recording. */
export interface RecordedAcknowledgement {
  readonly at: number;
  readonly life: number;
  readonly told: Acknowledgement;
}

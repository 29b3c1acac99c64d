/**
 * The results that a recorded process reports, one JSON line each, at the moment when the store's caller would learn
 * them.
 */

/** Of one write: `[revision, kind, key, digest of the bytes]`. */
export type AcknowledgedEntry = readonly [number, 'put' | 'delete' | 'marker', string, string];

export type Acknowledgement =
  /** After an open: what is there. `history` holds snapshots as puts, and the log. */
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
  /** A guard or a record: from `sent` on it may be there, from `done` on it must. */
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

/** A told line with its place in the recording. */
export interface RecordedAcknowledgement {
  readonly at: number;
  readonly life: number;
  readonly told: Acknowledgement;
}

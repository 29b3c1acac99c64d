/** One file of a support bundle, and how to collect it. */

export type Content =
  /** The output of a system tool. */
  | { readonly kind: 'output'; readonly text: string }
  /** Free text, which may quote what users have stored in the cluster. */
  | { readonly kind: 'log'; readonly text: string }
  | { readonly kind: 'json'; readonly value: unknown }
  /** Written as one object per line. */
  | { readonly kind: 'list'; readonly items: readonly unknown[] };

export interface Collection {
  /** Aborted at the deadline. */
  readonly signal: AbortSignal;
  /** Records that part of the source is missing. */
  readonly note: (text: string) => void;
  /** Collects further sources, which only this one's result could name. */
  readonly add: (sources: readonly Source[]) => void;
}

export interface Source {
  /** The path in the archive. */
  readonly name: string;
  /** Rejects with the reason if it cannot be collected. Undefined means that there is nothing to write. */
  collect(collection: Collection): Promise<Content | undefined>;
}

export const FILE_BYTES_MAX = 2 * 1_024 ** 2;

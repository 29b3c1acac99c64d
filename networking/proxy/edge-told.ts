/** What an edge node says of itself, for who runs the cluster. Without keys. */
import type { EdgeNote } from './edge-plan.js';
import type { EdgeTable } from './edge-table.js';

export interface EdgeTold extends Pick<EdgeTable, 'listeners' | 'pools'> {
  readonly node: string;
  /** Where it listens, by ids of listeners: `127.0.0.1:80`. */
  readonly places: Readonly<Record<string, readonly string[]>>;
  /** Where it would, and why it doesn't. */
  readonly taken: readonly TakenPlace[];
  readonly certificates: Readonly<Record<string, ToldCertificate>>;
  /** What isn't served as it was written, and why. */
  readonly notes: readonly EdgeNote[];
  /** What it leaves out, since HAProxy can't be told so. */
  readonly refused: readonly string[];
  /** The last change didn't come through: it serves as before, if it serves. */
  readonly problem?: string | undefined;
  readonly changedAt?: string | undefined;
}

export interface TakenPlace {
  readonly place: string;
  readonly why: string;
}

export interface ToldCertificate {
  /** For which names it is. */
  readonly names: readonly string[];
  readonly issuer: string;
  readonly notAfter: string;
}

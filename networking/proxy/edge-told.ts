/** The status that a node's ingress proxy reports to operators. It contains no private keys. */
import type { EdgeNote } from './edge-plan.js';
import type { EdgeTable } from './edge-table.js';

export interface EdgeTold extends Pick<EdgeTable, 'listeners' | 'pools'> {
  readonly node: string;
  /** The addresses that the proxy listens on, such as `127.0.0.1:80`, by listener id. */
  readonly places: Readonly<Record<string, readonly string[]>>;
  /** The addresses that the proxy could not listen on, with the reasons. */
  readonly taken: readonly TakenPlace[];
  readonly certificates: Readonly<Record<string, ToldCertificate>>;
  /** Warnings about objects that are not served as specified. */
  readonly notes: readonly EdgeNote[];
  /** The parts of the table that were omitted because HAProxy cannot be configured with them. */
  readonly refused: readonly string[];
  /** Why the last update failed. If the proxy is running, it still serves the previous configuration. */
  readonly problem?: string | undefined;
  readonly changedAt?: string | undefined;
}

export interface TakenPlace {
  readonly place: string;
  readonly why: string;
}

export interface ToldCertificate {
  /** The names that the certificate is valid for. */
  readonly names: readonly string[];
  readonly issuer: string;
  readonly notAfter: string;
}

/** The status that a node's ingress proxy reports to operators. It contains no private keys. */
import type { RoutingWarning } from './routing-plan.js';
import type { RoutingTable } from './routing-table.js';

export interface IngressProxyStatus extends Pick<RoutingTable, 'listeners' | 'pools'> {
  readonly node: string;
  /** The addresses that the proxy listens on, such as `127.0.0.1:80`, by listener id. */
  readonly places: Readonly<Record<string, readonly string[]>>;
  /** The addresses that the proxy could not listen on, with the reasons. */
  readonly taken: readonly UnavailableAddress[];
  readonly certificates: Readonly<Record<string, CertificateSummary>>;
  /** Warnings about objects that are not served as specified. */
  readonly notes: readonly RoutingWarning[];
  /** The parts of the table that were omitted because HAProxy cannot be configured with them. */
  readonly refused: readonly string[];
  /** Why the last update failed. If the proxy is running, it still serves the previous configuration. */
  readonly problem?: string | undefined;
  readonly changedAt?: string | undefined;
}

export interface UnavailableAddress {
  readonly place: string;
  readonly why: string;
}

export interface CertificateSummary {
  /** The names that the certificate is valid for. */
  readonly names: readonly string[];
  readonly issuer: string;
  readonly notAfter: string;
}

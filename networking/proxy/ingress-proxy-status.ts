/** The status that a node's ingress proxy reports to operators. It contains no private keys. */
import type { ProbedEndpoint } from '../services/network-status.js';
import type { FailingRoute } from './failing-routes.js';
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
  /** The rules whose requests mostly fail, by rule id. Agents of 0.3.0 report neither this nor `tried`. */
  readonly failing?: Readonly<Record<string, FailingRoute>> | undefined;
  /** The results of connections to the endpoints of the pools that the query names, by pool id. */
  readonly tried?: Readonly<Record<string, readonly ProbedEndpoint[]>> | undefined;
}

/** A rule of the Gateway API has at most this many backends. */
export const PROBED_POOLS_MAX = 16;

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

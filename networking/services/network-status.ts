/** The service network status that a node serves at `/network`, for `troupe network`. */
import type { Claim } from './frontend-claims.js';
import type { ServiceEndpoint } from './choose-endpoints.js';
import type { DataPathReport } from './data-path.js';

export interface NetworkStatus {
  readonly node: string;
  /** The driver that programs the node's rules. `rules` says where an operator can inspect them. */
  readonly driver: string;
  readonly rules: string;
  /** The node's zone, for topology-aware routing. */
  readonly zone?: string | undefined;
  /** The addresses on which node ports and load balancers are exposed. */
  readonly addresses: readonly string[];
  /** The pod and Service CIDRs. */
  readonly pods: string;
  readonly services: string;
  /** The host's routes for those ranges and for the pods of other nodes. */
  readonly routes: readonly { readonly to: string; readonly device: string }[];
  /** The number of pods on this node that have their own network interface. */
  readonly joinedPods: number;
  /** Why the rules are out of date; undefined if they are current. */
  readonly problem?: string | undefined;
  /** When a rule was last changed. */
  readonly changedAt?: string | undefined;
  /** The ports that Services cannot use here, because host processes listen on them. */
  readonly taken: readonly string[];
  /** The frontends that match the query, by address and port; at most `reportedFrontendsMax`. */
  readonly fronts: readonly Claim[];
  readonly frontsInAll: number;
  /** The probe results. Present only if the query names one Service. */
  readonly tried?: readonly ProbedEndpoint[];
  /** The result of a new data path test. Present only with `test=true`. */
  readonly dataPath?: DataPathReport | undefined;
}

export const reportedFrontendsMax = 5_000;

/** The result of a direct connection from the node to an endpoint, bypassing the Service's address. */
export interface ProbedEndpoint extends ServiceEndpoint {
  readonly outcome: 'answers' | 'refuses' | 'is silent';
}

/** Filters for the status. Without any, all frontends are reported. */
export interface NetworkQuery {
  readonly namespace?: string | undefined;
  /** The key of a Service. Its endpoints are also probed. */
  readonly service?: string | undefined;
}

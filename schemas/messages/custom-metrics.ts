/** What the autoscaler asks node agents for. Agents measure only on request, and send only the named metric. */
import type { SelectorInput } from '../meta/label-selector.js';

export interface PodMetricRequest {
  readonly podUids: readonly string[];
  readonly metric: string;
  /** Selects series by their labels. */
  readonly selector?: SelectorInput | undefined;
}

/** `value` is the sum of the selected series: of their values for a gauge, and of their rates for a counter. */
export type PodMetricValue = { readonly uid: string } & ({ readonly value: number } | { readonly error: string });

export interface RequestRateRequest {
  /** An Ingress or route as the routing table names it: `Kind/namespace/name`. */
  readonly source: string;
}

export interface RequestRate {
  /** Absent if the node's ingress proxy has no rule of the source. */
  readonly perSecond?: number;
}

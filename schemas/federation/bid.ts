/** The auction among clusters: the hub's calls for bids, the members' bids, and the awards. */
import type { LabelSelector } from '../meta/label-selector.js';
import type { PodTemplateSpec } from '../meta/object.js';
import type { Manifest } from './work.js';

/** How long a member holds a reservation whose pods are not bound. */
export const RESERVATION_TTL_MS = 60_000;
/** How long the hub waits for a bid. A member that is slower takes no part in that auction. */
export const BID_TIMEOUT_MS = 3_000;
/** How long it waits for metrics, which is less than an autoscaler's interval. */
export const METRICS_TIMEOUT_MS = 10_000;

export interface ReservedPods {
  readonly template: PodTemplateSpec;
  /** Selects the workload's pods in its namespace. */
  readonly selector: LabelSelector;
}

/** An earlier award, for a member that has lost its reservation. */
export interface RestoredReservation extends ReservedPods {
  readonly workload: string;
  readonly namespace: string;
  /** The number of the workload's pods that will be bound. */
  readonly total: number;
}

export interface CallForClusterBids extends ReservedPods {
  readonly auction: string;
  /** Identifies the workload. A call replaces the reservation of the workload's previous one. */
  readonly workload: string;
  /** What the member would receive, for a dry run. */
  readonly manifest: Manifest;
  /** The replicas that the member has been awarded so far. */
  readonly current: number;
  /** The replicas on offer. */
  readonly count: number;
  /** The member reserves nothing if fewer fit. Defaults to 1. */
  readonly countMin?: number;
  /** The workload runs in one member only, so the bid must report whether it `exists`. */
  readonly isWhole: boolean;
  /**
   * The other workloads that the member has won or bid for, and whose pods it has not reported yet. The member renews
   * their reservations, and declines if it has lost one that is not `restored`.
   */
  readonly outstanding: readonly string[];
  readonly restored?: readonly RestoredReservation[];
}

export interface ClusterBid {
  /** How many more replicas fit, which is also the bid's score. Of these, at most the call's `count` are reserved. */
  readonly fits: number;
  /** Why fewer than `count` fit. */
  readonly reason?: string;
  /** The member already has the manifest's object. */
  readonly exists?: boolean;
  /** The member has declined, because it has lost the reservations of these `outstanding` workloads. */
  readonly lost?: readonly string[];
}

/** Shrinks a bid's reservation to what the member has won. If it is lost, the rest is released when it expires. */
export interface ClusterAward {
  readonly auction: string;
  readonly workload: string;
  readonly won: number;
}

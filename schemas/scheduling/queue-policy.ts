/** The QueuePolicy type, whose only object turns on fair shares and gang reservations. */
import type { KubeObject } from '../meta/object.js';

export const QUEUE_POLICY_TYPE = 'queuepolicies.scheduling.troupe.dev';
export const QUEUE_POLICY_NAME = 'default';

export interface FairShareSettings {
  /** By namespace. Other namespaces have weight 1. */
  readonly weights?: Readonly<Record<string, number>>;
  readonly ignoredResources?: readonly string[];
}

export interface QueuePolicySpec {
  readonly fairShares?: FairShareSettings;
  readonly gangReservation?: { readonly maxSeconds: number };
}

export interface NamespaceShare {
  readonly namespace: string;
  readonly weight: number;
  /** The resource of which the namespace requests the largest fraction. Absent if it requests nothing. */
  readonly dominantResource?: string;
  /** That fraction of the cluster's total. It can exceed 1, for example while pods remain on deleted nodes. */
  readonly dominantShare: number;
  readonly waitingPods: number;
}

/** The reservation time that a waiting pod group has used. */
export interface ReservationRecord {
  /** `namespace/name`. */
  readonly podGroup: string;
  /** Excludes the time from `since` on. */
  readonly heldSeconds: number;
  /** Set while the group holds the reservation. */
  readonly since?: string;
}

export interface QueuePolicyStatus {
  readonly observedGeneration?: number;
  readonly shares?: readonly NamespaceShare[];
  readonly reservations?: readonly ReservationRecord[];
}

export type QueuePolicy = KubeObject & { readonly spec?: QueuePolicySpec; readonly status?: QueuePolicyStatus };

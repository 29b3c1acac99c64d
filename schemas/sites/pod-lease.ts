/**
 * The pod lease of the Stop policy: an agent runs pods only while it holds one. docs/concepts/protocol.md has the
 * rules. Pure.
 */
import type { Pod } from '../meta/object.js';

/** On a Node, the duration of the lease that its agent enforces. Only the node link writes it. */
export const LEASE_SECONDS_ANNOTATION = 'troupe.dev/pod-lease-seconds';
/** On a Node, identifies a period in which no lease was granted. The node link removes it before it grants one. */
export const LEASE_SUSPENDED_ANNOTATION = 'troupe.dev/pod-lease-suspended';

/** The reason of a pod that its agent has stopped, and of the DisruptionTarget condition of a revoked pod. */
export const STOPPED_REASON = 'SiteDisconnected';

export interface PodLeaseRequest {
  /** The duration that the agent has saved and enforces. */
  readonly seconds: number;
  /** The UIDs of the pods that wait for the lease. */
  readonly waiting?: readonly string[];
}

export interface PodLeaseReply {
  /**
   * The duration that the site requires. The lease is granted if that is the requested one. Absent if the node no
   * longer needs a lease.
   */
  readonly seconds?: number;
  /** The waiting pods that must never start, because they may have been replaced. */
  readonly revoked?: readonly string[];
}

/** Whether the control plane may be about to replace the pod without waiting for its agent. */
export const isRevoked = ({ status }: Pod): boolean =>
  status?.conditions?.some(
    ({ type, status: value, reason }) => type === 'DisruptionTarget' && value === 'True' && reason === STOPPED_REASON,
  ) === true;

/** Covers a restart of the agent, and the time that the container runtime needs to kill containers. */
const MARGIN_MS = 30_000;
/** Allows for an agent whose clock is this much slower. Real oscillators differ by less than 0.1%. */
const CLOCK_RATE_MARGIN = 1.02;

/** Returns how long after the last possible grant a pod with this grace period has certainly stopped. */
export const stoppedAfterMs = (leaseSeconds: number, graceSeconds: number): number =>
  (leaseSeconds + graceSeconds) * 1_000 * CLOCK_RATE_MARGIN + MARGIN_MS;

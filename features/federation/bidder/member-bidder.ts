/**
 * Bids for a whole cluster in its hub's auctions. A bid reserves capacity until its pods are bound, so that no other
 * auction sells it. Reservations are kept in memory: after a restart, the hub's calls restore those that are missing.
 */
import type { Clock } from '../../../runtime/process/clock.js';
import type { Random } from '../../../runtime/process/random.js';
import {
  type CallForClusterBids,
  type ClusterAward,
  type ClusterBid,
  RESERVATION_TTL_MS,
} from '../../../schemas/federation/bid.js';
import { defaultPod } from '../../../schemas/kinds/pod/pod-defaults.js';
import { cloneJson } from '../../../schemas/meta/clone.js';
import { type LabelSelector, matchesSelector } from '../../../schemas/meta/label-selector.js';
import type { Pod, PodTemplateSpec } from '../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import { podRequestOf } from '../../../actors/scheduler/facts/pod-request.js';
import { MemberCapacity, type MemberState } from './member-capacity.js';

/** Counting further would cost time, and clusters with this much room should get equal shares anyway. */
const FITS_COUNTED = 1_000;
const RESERVATIONS_MAX = 10_000;

interface Reservation {
  readonly auction: string;
  readonly pod: Pod;
  readonly selector: LabelSelector;
  readonly current: number;
  /** The number of the workload's pods that will be bound. */
  total: number;
  /** All pods were bound once. The entry remains, because the hub may still name it as outstanding. */
  isFilled: boolean;
  expiresAtMs: number;
}

export class MemberBidder {
  readonly #reservations = new Map<string, Reservation>();

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly random: Random,
  ) {}

  /** Synchronous, so that no two bids count the same capacity. The caller adds `exists` and makes the dry run. */
  bid(call: CallForClusterBids, state: MemberState): ClusterBid {
    const { auction, workload, selector, current, count, countMin = 1 } = call;
    const lost = this.#renew(call);
    if (lost.length > 0) return { fits: 0, reason: 'waiting for the pods of an earlier award', lost };
    if (this.#reservations.size >= RESERVATIONS_MAX) return { fits: 0, reason: 'too many reservations' };
    const expiresAtMs = this.clock.monotonic() + RESERVATION_TTL_MS;
    const pod = podOf(call.manifest.metadata.namespace, call.template);
    const own = { auction, pod, selector, current, total: current, isFilled: false, expiresAtMs };
    this.#reservations.set(workload, own);
    const { fits, reason } = this.#remaining(state).capacityFor(own.pod, Math.max(count, FITS_COUNTED));
    own.total += fits < countMin ? 0 : Math.min(fits, count);
    own.isFilled = false;
    return fits < count ? { fits, reason } : { fits };
  }

  /** Idempotent. An award of an earlier auction is ignored. */
  award({ auction, workload, won }: ClusterAward): void {
    const reservation = this.#reservations.get(workload);
    if (reservation?.auction !== auction) return;
    reservation.total = Math.min(reservation.total, reservation.current + won);
  }

  /** Returns the outstanding workloads that have no reservation. */
  #renew({ outstanding, restored = [] }: CallForClusterBids): string[] {
    const nowMs = this.clock.monotonic();
    // The pods that filled a reservation may have been those of an earlier spec, which the member has yet to remove.
    const renewed = { expiresAtMs: nowMs + RESERVATION_TTL_MS, isFilled: false };
    for (const [workload, { expiresAtMs }] of this.#reservations)
      if (expiresAtMs <= nowMs) this.#reservations.delete(workload);
    for (const { workload, namespace, template, selector, total } of restored) {
      if (this.#reservations.has(workload) || this.#reservations.size >= RESERVATIONS_MAX) continue;
      const pod = podOf(namespace, template);
      this.#reservations.set(workload, { auction: '', pod, selector, current: total, total, ...renewed });
    }
    for (const workload of outstanding) Object.assign(this.#reservations.get(workload) ?? {}, renewed);
    return outstanding.filter((workload) => !this.#reservations.has(workload));
  }

  /** The capacity that neither reservations nor other pending pods will take. */
  #remaining(state: MemberState): MemberCapacity {
    const capacity = new MemberCapacity(state, this.random);
    const live = state.pods.filter(({ metadata }) => !metadata.deletionTimestamp);
    const byNamespace = Map.groupBy(live, ({ metadata }) => metadata.namespace);
    const pending = new Set(live.filter(({ spec, status }) => !spec.nodeName && !isTerminalPhase(status?.phase)));
    for (const reservation of this.#reservations.values()) {
      const { pod, selector, total, isFilled } = reservation;
      if (isFilled) continue;
      const pods = (byNamespace.get(pod.metadata.namespace) ?? []).filter(
        ({ metadata, status }) => status?.phase !== 'Failed' && matchesSelector(selector, metadata.labels),
      );
      const unbound = total - pods.filter(({ spec }) => spec.nodeName).length;
      reservation.isFilled = unbound <= 0;
      if (reservation.isFilled) continue;
      for (const created of pods) pending.delete(created);
      capacity.assume(pod, unbound, total - pods.length);
    }
    for (const alike of Map.groupBy(pending, podRequestOf).values()) capacity.assume(alike[0]!, alike.length, 0);
    return capacity;
  }
}

/** Throws if the template is malformed, so that it is never stored and cannot spoil other bids. */
function podOf(namespace: string | undefined, { metadata, spec }: PodTemplateSpec): Pod {
  const pod = cloneJson({ metadata: { ...metadata, name: 'reserved', namespace, uid: '' }, spec }) as Pod;
  defaultPod(pod as Parameters<typeof defaultPod>[0]);
  podRequestOf(pod);
  return pod;
}

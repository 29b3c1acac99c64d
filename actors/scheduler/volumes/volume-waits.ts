/**
 * Holds pods that have won a node until their volumes are bound, and wakes pending pods when storage objects change.
 */
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { View } from '../../../runtime/views/view.js';
import type { Placement } from '../auction/awards.js';
import { waitBriefly } from '../queue/wait-briefly.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import { setNominatedNode } from '../queue/nominations.js';
import type { PendingPods } from '../queue/pending-pods.js';
import { cause } from '../queue/wake-causes.js';
import type { ClaimFacts, VolumeFacts } from './storage-facts.js';
import { bindVolume, waitUntilObserved } from './volume-binder.js';
import type { VolumeChoice } from './volume-binding.js';
import type { VolumeState } from './volume-state.js';

/** Operations that the auctioneer provides. */
export interface VolumeWaitsCallbacks {
  award(won: readonly Placement[]): void;
  /** The pod is nominated for its node. No bidder has received an award. */
  onNominated(won: Placement): void;
  /** The placement must no longer be counted. */
  onCancelled(won: Placement): void;
  /** `causes` is a bit mask of `cause`. */
  wake(causes: number): void;
}

export class VolumeWaits {
  constructor(
    private readonly self: Pick<ActorContext, 'client' | 'clock'>,
    private readonly state: VolumeState,
    private readonly unbound: View<UnboundPod>,
    private readonly pending: PendingPods,
    private readonly callbacks: VolumeWaitsCallbacks,
  ) {}

  /**
   * Awards the pods whose claims are all bound. The others are nominated for their node, normally before this resolves,
   * and are auctioned again once their volumes are bound.
   */
  async awardOrWait(won: readonly Placement[]): Promise<void> {
    const open = won.filter(({ pod }) => !this.state.hasBoundClaims(pod));
    const ready = open.length === 0 ? won : won.filter(({ pod }) => this.state.hasBoundClaims(pod));
    for (const { pod } of ready) if (pod.request.claims) this.state.forget(pod); // Its claims may just have been bound.
    this.callbacks.award(ready);
    // Bidders may offer the capacity to other pods until they see the nominations.
    if (open.length > 0) await waitBriefly(this.self.clock, Promise.all(open.map((each) => this.#nominate(each))));
  }

  async #nominate(won: Placement): Promise<void> {
    const { pod, node } = won;
    const choices = this.state.choicesOf(pod);
    if (!choices) return this.#cancel(won);
    try {
      await waitUntilObserved(this.unbound, await setNominatedNode(this.self.client, pod, node));
      void this.#bind(won, choices);
    } catch {
      await this.#cancel(won);
    }
  }

  async #bind(won: Placement, choices: readonly VolumeChoice[]): Promise<void> {
    const { views } = this.state;
    // Successful writes stay in effect even if others fail.
    await Promise.allSettled(choices.map((choice) => bindVolume(this.self.client, views, choice, won.node)));
    // A provisioner may already have given up and cleared the selected node.
    if (!choices.every((choice) => this.state.isPublished(choice, won.node))) return this.#cancel(won);
    this.#requeue(won);
    this.callbacks.onNominated(won);
    if (this.state.hasBoundClaims(won.pod)) this.#retry(won.pod);
  }

  /** Cancels the placement. The pod stays awarded until its nomination is cleared, or it would win that node again. */
  async #cancel(won: Placement): Promise<void> {
    await this.#clearNomination(won.pod);
    this.#requeue(won);
    this.callbacks.onCancelled(won);
    this.pending.recordFailure(won.pod.uid);
    this.#retry(won.pod);
  }

  #requeue({ pod }: Placement): void {
    this.state.forget(pod);
    this.pending.cancelAward(pod.uid);
    this.pending.park(pod, cause.time);
  }

  async #clearNomination(pod: UnboundPod): Promise<void> {
    try {
      await waitUntilObserved(this.unbound, await setNominatedNode(this.self.client, pod, undefined));
    } catch {
      // The pod is gone, or its next auction still finds the nomination.
    }
  }

  /** Requeues a pod whose volume could not be provisioned on the nominated node, so that it can try another. */
  async #reschedule(pod: UnboundPod): Promise<void> {
    this.pending.recordFailure(pod.uid);
    await this.#clearNomination(pod);
    this.#retry(pod);
  }

  #retry({ uid }: Pick<UnboundPod, 'uid'>): void {
    this.pending.retry(uid);
    this.callbacks.wake(0);
  }

  /** Subscribes to the storage views. Returns a function that unsubscribes. */
  subscribe(): () => void {
    const { claims, volumes, classes, limits, capacityDrivers, requiredDrivers, capacities } = this.state.views;
    const wake = () => this.callbacks.wake(cause.volume);
    const callbacks = [
      claims.onChange(({ key, before, after }) => this.#claimChanged(key, before, after)),
      volumes.onChange(({ before, after }) => {
        if (after && mayHelp(before, after)) wake();
      }),
      ...[classes, limits, capacityDrivers, requiredDrivers, capacities].map((view) => view.onChange(wake)),
    ];
    return () => {
      for (const unsubscribe of callbacks) unsubscribe();
    };
  }

  /** Wakes only the pods that use the claim, since thousands of pods may each be waiting for their own. */
  #claimChanged(key: string, before: ClaimFacts | undefined, after: ClaimFacts | undefined): void {
    const isGivenUp = before?.selectedNode !== undefined && after?.selectedNode === undefined && !after?.isBound;
    if (!isGivenUp && stateOf(before) === stateOf(after)) return;
    for (const pod of Array.from(this.unbound.by('claim', key))) {
      if (isGivenUp && !this.pending.isAwarded(pod.uid)) void this.#reschedule(pod);
      else this.#retry(pod);
    }
  }
}

const stateOf = (claim: ClaimFacts | undefined): string =>
  claim ? [claim.uid, claim.className, claim.volume, claim.isBound, claim.isLost, claim.isTerminating].join(' ') : '';

/** True if the change may help a waiting pod. Binding a volume does not count: the claim's change wakes its pods. */
function mayHelp(before: VolumeFacts | undefined, after: VolumeFacts): boolean {
  const isFree = ({ claim, isAvailable }: VolumeFacts) => claim === undefined && isAvailable;
  // A restore or a move changes a built-in volume's node affinity.
  const placeOf = ({ labels, terms }: VolumeFacts) => JSON.stringify([labels, terms]);
  return !before || (isFree(after) && !isFree(before)) || placeOf(before) !== placeOf(after);
}

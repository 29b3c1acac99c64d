/** Keeps pods that have won a node and wait until their volumes are bound, and wakes pods that wait for a change of claims or volumes. */
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { View } from '../../../runtime/views/view.js';
import type { Placement } from '../auction/awards.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import { setNominatedNode } from '../preemption/nominations.js';
import type { PendingPods } from '../queue/pending-pods.js';
import { cause } from '../queue/wake-causes.js';
import type { ClaimFacts, VolumeFacts } from './storage-facts.js';
import { bindVolume, waitUntilObserved } from './volume-binder.js';
import type { VolumeChoice } from './volume-binding.js';
import type { VolumeState } from './volume-state.js';

/** What the auctioneer does for it. */
export interface VolumeWaitsCallbacks {
  award(won: readonly Placement[]): void;
  /** The place is kept, though no bidder has got the award. */
  onNominated(won: Placement): void;
  /** The place counts no more. */
  onCancelled(won: Placement): void;
  /** Bits of `cause`. */
  wake(causes: number): void;
}

const NOMINATION_WAIT_MS = 1_000;

export class VolumeWaits {
  constructor(
    private readonly self: Pick<ActorContext, 'client' | 'clock'>,
    private readonly state: VolumeState,
    private readonly unbound: View<UnboundPod>,
    private readonly pending: PendingPods,
    private readonly callbacks: VolumeWaitsCallbacks,
  ) {}

  /** Awards to pods with nothing left to be bound. The others' places are kept, mostly before this resolves; they are auctioned again when their volumes are bound. */
  async awardOrWait(won: readonly Placement[]): Promise<void> {
    const open = won.filter(({ pod }) => !this.state.hasBoundClaims(pod));
    const ready = open.length === 0 ? won : won.filter(({ pod }) => this.state.hasBoundClaims(pod));
    for (const { pod } of ready) if (pod.request.claims) this.state.forget(pod); // Its claims may have been bound just now.
    this.callbacks.award(ready);
    if (open.length > 0) await this.#waitBriefly(Promise.all(open.map((each) => this.#nominate(each))));
  }

  /** What bidders don't know yet they may give to others; but nobody shall wait for a write that takes long. */
  #waitBriefly(work: Promise<unknown>): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.self.clock.after(NOMINATION_WAIT_MS, resolve);
      void work.then(() => {
        timer.cancel();
        resolve();
      });
    });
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
    // What was written holds, whatever became of the rest.
    await Promise.allSettled(choices.map((choice) => bindVolume(this.self.client, views, choice, won.node)));
    // A provisioner may have given up by now.
    if (!choices.every((choice) => this.state.isPublished(choice, won.node))) return this.#cancel(won);
    this.#requeue(won);
    this.callbacks.onNominated(won);
    if (this.state.hasBoundClaims(won.pod)) this.#retry(won.pod);
  }

  /** The pod stays awarded until the node is kept for it no more: it would go there again. */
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
    this.pending.waitForVolumes(pod);
  }

  async #clearNomination(pod: UnboundPod): Promise<void> {
    try {
      await waitUntilObserved(this.unbound, await setNominatedNode(this.self.client, pod, undefined));
    } catch {
      // The pod has gone, or the next auction finds the node kept still.
    }
  }

  /** No volume could be made there: another node may do. */
  async #reschedule(pod: UnboundPod): Promise<void> {
    this.pending.recordFailure(pod.uid);
    await this.#clearNomination(pod);
    this.#retry(pod);
  }

  #retry({ uid }: Pick<UnboundPod, 'uid'>): void {
    this.pending.retry(uid);
    this.callbacks.wake(0);
  }

  /** Until the returned function is called. */
  subscribe(): () => void {
    const { claims, volumes, classes, limits, capacityDrivers, capacities } = this.state.views;
    const wake = () => this.callbacks.wake(cause.volume);
    const callbacks = [
      claims.onChange(({ key, before, after }) => this.#claimChanged(key, before, after)),
      volumes.onChange(({ before, after }) => {
        if (after && mayHelp(before, after)) wake();
      }),
      ...[classes, limits, capacityDrivers, capacities].map((view) => view.onChange(wake)),
    ];
    return () => {
      for (const unsubscribe of callbacks) unsubscribe();
    };
  }

  /** Only its own pods: a thousand may each wait for a claim of theirs. */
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

/** False if a volume has only found its claim: the pods of that claim are woken anyway. */
function mayHelp(before: VolumeFacts | undefined, after: VolumeFacts): boolean {
  const isFree = ({ claim, isAvailable }: VolumeFacts) => claim === undefined && isAvailable;
  return (
    !before || (isFree(after) && !isFree(before)) || JSON.stringify(before.labels) !== JSON.stringify(after.labels)
  );
}

/**
 * Allocates and reserves the claims of pods that already have a node: those created with `nodeName`, and those whose
 * allocation the store has lost. A lost allocation is restored with the devices that the node has prepared.
 */
import { EXTENDED_RESOURCES, generatedClaimOf, podClaimsOf } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { PreparedClaim } from '../../../schemas/messages/prepared-claims.js';
import { keyOf, keyOfObject, type ObjectKey, type Pod } from '../../../schemas/meta/object.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { Timer } from '../../../runtime/process/clock.js';
import { findConflict } from './claims-to-prepare.js';
import type { DeviceState } from './device-state.js';
import { idOfResult } from './device-usage.js';
import type { NodeSurvey } from './node-survey.js';
import { isReservedFor } from './pod-needs.js';
import { findUnreadable } from '../../../runtime/views/unreadable.js';

const RETRY_MS = 5_000;

interface BoundPodsDependencies {
  readonly self: Pick<ActorContext, 'client' | 'clock' | 'turn'>;
  readonly state: DeviceState;
  readonly survey: NodeSurvey;
  readonly signal: AbortSignal;
  readonly isReady: () => boolean;
  /** Allocates on the pod's node. Returns why that is not possible. Never rejects. */
  readonly allocate: (pod: Pod, hasExtendedClaim: boolean) => Promise<string | undefined>;
}

export class BoundPods {
  /** The pods that lack a reservation, each with the reason of its last attempt. */
  readonly #lacking = new Map<ObjectKey, string | undefined>();
  #timer: Timer | undefined;
  #isRunning = false;
  #isDue = false;

  constructor(private readonly deps: BoundPodsDependencies) {
    deps.signal.addEventListener('abort', () => this.#timer?.cancel());
  }

  reasonOf(key: ObjectKey): string | undefined {
    return this.#lacking.get(key);
  }

  /** Call when the pod or one of its claims has changed. */
  check(key: ObjectKey): void {
    if (!this.#lacksReservation(this.deps.state.views.pods.get(key))) return void this.#lacking.delete(key);
    if (this.#lacking.has(key)) return;
    this.#lacking.set(key, undefined);
    this.retry();
  }

  /** Call when devices may have become available, or the unrecorded claims have changed. */
  retry(): void {
    const { survey, self } = this.deps;
    if (this.#isDue || (this.#lacking.size === 0 && survey.unrecorded().next().done)) return;
    this.#isDue = true;
    if (!this.#isRunning) self.turn.afterThisTurn(() => void this.#run());
  }

  #hasExtendedClaim(pod: Pod): boolean {
    if (pod.status?.extendedResourceClaimStatus) return true;
    return this.deps.survey.devicesOf(generatedClaimOf(pod, EXTENDED_RESOURCES).uid) !== undefined;
  }

  #lacksReservation(pod: Pod | undefined): pod is Pod {
    if (!pod?.spec.nodeName || pod.metadata.deletionTimestamp) return false;
    if (!pod.status?.extendedResourceClaimStatus && this.#hasExtendedClaim(pod)) return true;
    return podClaimsOf(pod).some(({ name }) => {
      const claim = name && this.deps.state.views.claims.get(keyOf(pod.metadata.namespace, name));
      return !claim || !isReservedFor(claim, pod);
    });
  }

  async #run(): Promise<void> {
    const { self, state, survey, signal, isReady, allocate } = this.deps;
    this.#isRunning = true;
    while (this.#isDue && !signal.aborted) {
      for (const { claim } of survey.unrecorded())
        for (const { name } of claim.pods) this.check(keyOf(claim.namespace, name));
      this.#isDue = false;
      if (!isReady()) break;
      for (const { node, claim } of Array.from(survey.unrecorded())) await this.#evictIfDisplaced(node, claim);
      for (const key of Array.from(this.#lacking.keys())) {
        const pod = state.views.pods.get(key);
        if (!this.#lacksReservation(pod)) this.#lacking.delete(key);
        else if (isReady()) {
          const reason = await allocate(pod, this.#hasExtendedClaim(pod));
          if (this.#lacking.has(key)) this.#lacking.set(key, reason);
        }
      }
    }
    this.#isRunning = false;
    this.#timer?.cancel();
    if (!signal.aborted) this.#timer = self.clock.after(RETRY_MS, () => this.retry());
  }

  /** Evicts the pods of an unrecorded claim if the store has its device allocated to another pod that is to run. */
  async #evictIfDisplaced(node: string, claim: PreparedClaim): Promise<void> {
    const { state, self } = this.deps;
    const { claims, pods } = state.views;
    const isWanted = (uid: string) =>
      [...claims.by('uid', uid)]
        .flatMap((other) => [...pods.by('claim', keyOfObject(other))])
        .some(({ spec, metadata }) => spec.nodeName && !metadata.deletionTimestamp);
    const stored = [...claims.by('uid', claim.uid)][0]?.status?.allocation;
    const conflict = !stored && findConflict(state, claim, (use) => use.source === 'stored' && isWanted(use.claim));
    if (!conflict || findUnreadable(claims)) return;
    const message = `the store lost this pod's allocation, and ${idOfResult(conflict)} is allocated to another pod`;
    for (const { name, uid } of claim.pods) {
      const pod = pods.get(keyOf(claim.namespace, name));
      if (pod?.metadata.uid !== uid || pod.spec.nodeName !== node || pod.metadata.deletionTimestamp) continue;
      const eviction = { preconditions: { uid }, reason: 'DeviceAllocationLost', message };
      await self.client.evict(keyOfObject(pod), eviction).catch(() => {}); // The next run tries again.
    }
  }
}

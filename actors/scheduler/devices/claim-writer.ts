/**
 * Writes allocations and reservations to claims. Each write requires a guard that only the current auctioneer holds, so
 * an allocation can never be committed after its devices may have been given to another claim.
 */
import { StatusError } from '../../../schemas/errors.js';
import { CLAIM_FINALIZER, RESOURCE_CLAIMS } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import { devicesKey } from '../../../schemas/messages/prepared-claims.js';
import type { Guard, Replace } from '../../../schemas/messages/resource.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { keyOfObject, type Pod } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { waitUntilObserved } from '../volumes/volume-binder.js';
import type { DevicePlan } from './device-state.js';
import type { DeviceViews } from './device-views.js';
import { type AllocatedNeed, isReservedFor } from './pod-needs.js';

const RETRY_DELAY_MS = 500;

const hasFinalizer = ({ metadata }: ResourceClaim): boolean => metadata.finalizers?.includes(CLAIM_FINALIZER) ?? false;

const withFinalizer = (claim: ResourceClaim): ResourceClaim =>
  hasFinalizer(claim)
    ? claim
    : {
        ...claim,
        metadata: { ...claim.metadata, finalizers: [...(claim.metadata.finalizers ?? []), CLAIM_FINALIZER] },
      };

/** A conflict may mean that the guard is gone. After other rejections, nothing of the write is still in flight. */
const needsFence = (error: unknown): boolean =>
  !(error instanceof StatusError) || error.code >= 500 || error.code === 409 || error.code === 429;

export class ClaimWriter {
  /** Undefined until the guard is stored and the views contain everything that was committed before that. */
  #guard: Guard | undefined;
  #acquiring: Promise<void> = Promise.resolve();
  /** The deallocations in flight, by claim UID. They never reject. */
  readonly #deallocations = new Map<string, Promise<void>>();

  constructor(
    private readonly self: ActorContext,
    private readonly views: DeviceViews,
    private readonly signal: AbortSignal,
    private readonly onAcquired: () => void,
  ) {}

  /** A plan must be written under the guard that was held when it was made. */
  get guard(): Guard | undefined {
    return this.#guard;
  }

  /** Stores a new guard, which fences all earlier writes. Retries until it succeeds or the auctioneer stops. */
  acquire(): Promise<void> {
    this.#guard = undefined;
    return (this.#acquiring = this.#acquire());
  }

  async #acquire(): Promise<void> {
    const { self, signal } = this;
    while (!signal.aborted) {
      // The token alone would not do: an auctioneer that is restarted on the same host has its predecessor's.
      const guard = { name: `auctioneer/${self.name}`, value: `${self.token}/${self.random.uuid()}` };
      try {
        await self.setGuards(RESOURCE_CLAIMS, new Map([[guard.name, guard.value]]));
        const { claims, classes, slices, taintRules, pods } = this.views;
        await Promise.all([claims, classes, slices, taintRules, pods].map((view) => view.fresh()));
        this.#guard = guard;
        return this.onAcquired();
      } catch {
        await sleep(self.clock, RETRY_DELAY_MS, signal).catch(() => {});
      }
    }
  }

  /**
   * Allocates the plan's claims and reserves them for its pod. When this settles, even with an error, the view shows
   * whatever the plan has committed, and nothing more of it can be committed.
   */
  commit(plan: DevicePlan, guard: Guard): Promise<void> {
    return this.#write(guard, async (client) => {
      for (const need of plan.claims) {
        // Otherwise the pod could be bound on the strength of a reservation that is about to be removed.
        await this.#deallocations.get(need.claim.metadata.uid);
        await this.#reserve(client, plan, need);
      }
      await this.#recordExtendedClaim(plan);
    });
  }

  async #write(guard: Guard, write: (client: ResourceClient) => Promise<void>): Promise<void> {
    try {
      await write(this.#guarded(guard));
    } catch (error) {
      if (needsFence(error)) await (this.#guard === guard ? this.acquire() : this.#acquiring);
      throw error;
    }
  }

  async #reserve(client: ResourceClient, plan: DevicePlan, { claim, allocation }: AllocatedNeed): Promise<void> {
    const [key, { uid }, isNew] = [keyOfObject(claim), claim.metadata, !claim.status?.allocation];
    if (claim === plan.extended?.claim) await client.create(RESOURCE_CLAIMS, withFinalizer(claim));
    else if (isNew) await client.update(RESOURCE_CLAIMS, key, uid, withFinalizer);
    const written = await client.updateStatus<ResourceClaim>(RESOURCE_CLAIMS, key, uid, (now) => {
      const { allocation: stored, reservedFor = [] } = now.status ?? {};
      const isSame =
        stored && devicesKey(stored.devices?.results ?? []) === devicesKey(allocation.devices?.results ?? []);
      if (stored ? !isSame : !isNew) throw new ClaimChanged(`the allocation of the resourceclaim ${key} has changed`);
      if (isReservedFor(now, plan.pod)) return undefined;
      const { name, uid: podUid } = plan.pod.metadata;
      return {
        ...now.status,
        allocation: stored ?? { ...allocation, allocationTimestamp: formatTime(this.self.clock.now()) },
        reservedFor: [...reservedFor, { resource: 'pods', name, uid: podUid }],
      };
    });
    await waitUntilObserved(this.views.claims, written);
    // The claim controller may have removed the finalizer of an earlier allocation between the two writes.
    if (isNew && written) await client.update(RESOURCE_CLAIMS, key, uid, withFinalizer);
  }

  async #recordExtendedClaim({ pod, extended }: DevicePlan): Promise<void> {
    const wanted = extended && {
      resourceClaimName: extended.claim.metadata.name,
      requestMappings: [...extended.mappings],
    };
    if (deepEqual(pod.status?.extendedResourceClaimStatus, wanted)) return;
    await this.self.client.updateStatus<Pod>('pods', keyOfObject(pod), pod.metadata.uid, ({ status = {} }) => {
      const { extendedResourceClaimStatus: _, ...others } = status;
      return wanted ? { ...others, extendedResourceClaimStatus: wanted } : others;
    });
  }

  /** Deallocates a claim unless another consumer has it. `deletes` is for a claim that the scheduler has generated. */
  deallocate(claim: ResourceClaim, pod: Pod, guard: Guard, deletes: boolean): void {
    const [key, { uid, resourceVersion }] = [keyOfObject(claim), claim.metadata];
    if (this.#deallocations.has(uid)) return;
    const write = this.#write(guard, async (client) => {
      const written = await client.updateStatus<ResourceClaim>(RESOURCE_CLAIMS, key, uid, (now) => {
        const { allocation, reservedFor = [] } = now.status ?? {};
        const isShared = reservedFor.some((consumer) => consumer.uid !== pod.metadata.uid);
        const isUnchanged = now.metadata.resourceVersion === resourceVersion;
        return allocation && isUnchanged && !isShared && hasFinalizer(now) ? {} : undefined;
      });
      await waitUntilObserved(this.views.claims, written);
      if (deletes)
        await waitUntilObserved(
          this.views.claims,
          await client.delete(RESOURCE_CLAIMS, key, { preconditions: { uid } }),
        );
    });
    // After a failure, the pod's next attempt repeats it.
    const forget = () => void this.#deallocations.delete(uid);
    this.#deallocations.set(uid, write.then(forget, forget));
  }

  #guarded(guard: Guard): ResourceClient {
    return this.self.client.by((asks) => ({
      ask: (ask) => {
        const isGuarded = ask.type === RESOURCE_CLAIMS && ask.method === 'replace';
        return asks.ask(isGuarded ? { ...ask, message: { ...(ask.message as Replace), guards: [guard] } } : ask);
      },
    }));
  }
}

class ClaimChanged extends StatusError {
  constructor(message: string) {
    super(422, 'Invalid', message);
  }
}

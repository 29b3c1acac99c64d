/**
 * Evicts preemption victims, retrying until each is known to be terminating or gone. The preemptor's nomination has
 * already been written by then.
 */
import { BackOff } from '../../../schemas/back-off.js';
import { StatusError } from '../../../schemas/errors.js';
import type { Victim } from '../../../schemas/messages/auction.js';
import { decodeResourceVersion } from '../../../schemas/meta/resource-version.js';
import { splitKey } from '../../../schemas/meta/object.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { View } from '../../../runtime/views/view.js';
import type { BoundPod, UnboundPod } from '../facts/scheduling-views.js';
import { isRetryableRejection } from '../retryable-rejection.js';

const BUDGET_MS = 10_000;
const RETRY_DELAY_MIN_MS = 100;
const RETRY_DELAY_MAX_MS = 5_000;

const isGone = (error: unknown): boolean => error instanceof StatusError && (error.code === 404 || error.code === 409);

export class Evictions {
  /** By pod UID: victims that the view does not show as terminating yet. */
  readonly #inFlight = new Map<string, Victim>();
  readonly #inFlightByNode = new Map<string, Set<Victim>>();

  constructor(
    private readonly self: ActorContext,
    private readonly bound: View<BoundPod>,
    private readonly signal: AbortSignal,
  ) {}

  /** True if a pod below `priority` is terminating on the node or being evicted from it. */
  hasTerminatingVictim(node: string, priority: number): boolean {
    for (const victim of this.#inFlightByNode.get(node) ?? []) if (victim.priority < priority) return true;
    for (const pod of this.bound.by('node', node)) if (pod.isTerminating && pod.priority < priority) return true;
    return false;
  }

  inFlight(): Victim[] {
    return [...this.#inFlight.values()];
  }

  /** Starts the evictions without waiting for them. */
  start(preemptor: UnboundPod, node: string, victims: readonly Victim[]): void {
    for (const victim of victims) void this.#evict(preemptor, node, victim).catch(() => {}); // Rejects on stop.
  }

  async #evict(preemptor: UnboundPod, node: string, victim: Victim): Promise<void> {
    if (this.#inFlight.has(victim.uid)) return;
    const leaving = this.#inFlightByNode.get(node) ?? new Set();
    this.#inFlightByNode.set(node, leaving.add(victim));
    this.#inFlight.set(victim.uid, victim);
    try {
      const revision = await this.#evictUntilKnown(preemptor, victim);
      if (revision === undefined) return;
      this.#recordEvent(preemptor, node, victim);
      await this.bound.reached(revision);
    } finally {
      this.#inFlight.delete(victim.uid);
      leaving.delete(victim);
      if (leaving.size === 0) this.#inFlightByNode.delete(node);
    }
  }

  /** Returns the revision of the eviction, or undefined if the pod was already gone. */
  async #evictUntilKnown({ request, uid: by }: UnboundPod, { key, uid }: Victim): Promise<number | undefined> {
    const { client, clock, random } = this.self;
    const reason = 'PreemptionByScheduler';
    const message = `${request.profile}: preempting to accommodate a higher priority pod`;
    const newId = () => `preempt/${uid}/${by}/${random.next()}`;
    let askId = newId();
    const backoff = new BackOff(RETRY_DELAY_MIN_MS, RETRY_DELAY_MAX_MS);
    for (;;) {
      try {
        const { stored } = await client.evict(
          key,
          { preconditions: { uid }, reason, message },
          { askId, budgetMs: BUDGET_MS },
        );
        return decodeResourceVersion(stored.resourceVersion)?.revision ?? 0;
      } catch (error) {
        if (this.signal.aborted) throw error;
        if (isGone(error)) return undefined;
        if (isRetryableRejection(error)) askId = newId();
      }
      await sleep(clock, backoff.next(), this.signal);
    }
  }

  #recordEvent({ uid: by, request }: UnboundPod, node: string, { key, uid }: Victim): void {
    const { namespace, name } = splitKey(key);
    this.self.events.record({
      involved: { apiVersion: 'v1', kind: 'Pod', ...(namespace ? { namespace } : {}), name, uid },
      type: 'Normal',
      reason: 'Preempted',
      message: `Preempted by pod ${by} on node ${node}`,
      component: request.profile,
    });
  }
}

/** The Replace policy: evicts the pods of a node that is not ready, one at a time, if another node can run them. */
import { again, type Outcome } from '../../../../runtime/reconcile/controller.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import type { SiteSettings } from '../../../../schemas/sites/site.js';
import type { NodeItem } from '../../node-view.js';
import { isActive, type PodItem } from '../../pod-view.js';
import { unlessGone } from '../../write-errors.js';
import { podReference, type PolicyContext, RECHECK_MS } from './policy-context.js';
import { hasOtherNode, isCandidate } from './replaceable.js';
import type { SiteEvictionDependencies } from './site-eviction-controller.js';

interface Outage {
  /** The status of the Ready condition. A node that returns as not ready gets the whole delay again. */
  readonly ready: string | undefined;
  /** The monotonic time at which this controller first saw it. */
  readonly sinceMs: number;
  /** The monotonic time at which another node of the site first came back. */
  neighborReturnedMs?: number;
  /** When to try again each pod that no other node could run, by UID. */
  readonly retryMs: Map<string, number>;
}

/** After an outage of the control plane, agents back off for up to a minute and then queue for admission. */
const RETURN_MS = 120_000;
/** Each attempt is a dry run on all nodes. */
const RETRY_MS = 60_000;
/** How long the next eviction waits for the previous replacement to take its resources. */
const BOUND_WITHIN_MS = 30_000;
const BOUND_POLL_MS = 250;
const REASON = 'DeletionBySitePolicy';

export class ReplacePolicy {
  readonly #outages = new Map<string, Outage>();
  /** The last eviction: the pod's controller, and the UIDs of the pods that it had then. */
  #last: { readonly owner: string; readonly pods: ReadonlySet<string>; readonly untilMs: number } | undefined;

  constructor(
    private readonly context: PolicyContext,
    private readonly deps: Pick<SiteEvictionDependencies, 'heartbeats' | 'explainPlacement'>,
  ) {}

  forget(node: string): void {
    this.#outages.delete(node);
  }

  /** After an outage of a site's link, its nodes reconnect one by one. Only the first counts, as a node may flap. */
  noticeReturn(site: string): void {
    for (const [name, outage] of this.#outages)
      if (this.context.nodes.get(name)?.site === site) outage.neighborReturnedMs ??= this.context.clock.monotonic();
  }

  async reconcile(node: NodeItem, site: SiteSettings, client: ResourceClient): Promise<Outcome> {
    const { clock, pods } = this.context;
    const outage = this.#outageOf(node);
    const dueMs = Math.max(
      outage.sinceMs + site.afterSeconds * 1_000,
      this.deps.heartbeats.connectedSinceMs + RETURN_MS,
      (outage.neighborReturnedMs ?? Number.NEGATIVE_INFINITY) + RETURN_MS,
    );
    if (clock.monotonic() < dueMs) return again(dueMs - clock.monotonic());
    if (!this.#isStillOut(node)) return again(RECHECK_MS);
    const isDue = ({ uid }: PodItem) => (outage.retryMs.get(uid) ?? 0) <= clock.monotonic();
    const pod = [...pods.by('node', node.name)].find((each) => isCandidate(each) && isDue(each));
    if (!pod) return again(RECHECK_MS);
    if (this.#awaitsReplacement()) return again(BOUND_POLL_MS);
    outage.retryMs.set(pod.uid, clock.monotonic() + RETRY_MS);
    const hasRoom = await hasOtherNode(pod, node, this.context, this.deps.explainPlacement, client);
    if (hasRoom && this.#isStillOut(node)) await this.#evict(pod, client);
    return again(0);
  }

  #outageOf({ name, conditions }: NodeItem): Outage {
    const [known, ready] = [this.#outages.get(name), conditions['Ready']];
    if (known && known.ready === ready) return known;
    const outage = { ready, sinceMs: this.context.clock.monotonic(), retryMs: new Map<string, number>() };
    this.#outages.set(name, outage);
    return outage;
  }

  /** A node that is waiting for a host to admit it is still Unknown, but no longer silent. */
  #isStillOut({ name, conditions }: NodeItem): boolean {
    const ready = this.context.nodes.get(name)?.conditions['Ready'];
    return ready === conditions['Ready'] && (ready === 'False' || this.context.silence.isSilent(name));
  }

  #awaitsReplacement(): boolean {
    const last = this.#last;
    if (!last || this.context.clock.monotonic() >= last.untilMs) return false;
    const isReplacement = (pod: PodItem) => !last.pods.has(pod.uid) && isActive(pod) && pod.nodeName !== '';
    return ![...this.context.pods.by('owner', last.owner)].some(isReplacement);
  }

  async #evict(pod: PodItem, client: ResourceClient): Promise<void> {
    const { clock, events, pods } = this.context;
    const owner = pod.controller!.uid;
    const siblings = new Set([...pods.by('owner', owner)].map(({ uid }) => uid));
    this.#last = { owner, pods: siblings, untilMs: clock.monotonic() + BOUND_WITHIN_MS };
    const message = `Node ${pod.nodeName} is not ready, and another node can run the pod`;
    events.record(podReference(pod), 'Normal', REASON, message);
    await unlessGone(client.evict(pod.key, { preconditions: { uid: pod.uid }, reason: REASON, message }));
  }
}

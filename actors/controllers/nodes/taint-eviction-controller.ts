/** Evicts pods that do not tolerate a node's NoExecute taints, or whose toleration has expired. Keys are node names. */
import type { ObjectKey } from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View } from '../../../runtime/views/view.js';
import { inBatches } from '../in-batches.js';
import { type NodeItem, nodesView } from '../node-view.js';
import { isFinished, type PodItem, podsView } from '../pod-view.js';
import { unlessGone } from '../write-errors.js';
import { evictingTaints } from './node-health.js';
import type { SilentNodes } from './silent-nodes.js';
import { type DatedTaint, evictionTime, noExecuteTaints, isNoExecute } from './toleration-time.js';
import { isOutOfService } from '../../../schemas/kinds/core/node-failure.js';

const RECHECK_MS = 5_000;

const isTainted = (node: NodeItem | undefined): boolean => node?.taints.some(isNoExecute) === true;

export class TaintEvictionController implements Controller {
  readonly name = 'taint-eviction-controller';
  readonly home = podsHome;
  readonly concurrency = 8;
  /** Pods scheduled for eviction, by node and UID. Used to record an event if an eviction is cancelled. */
  readonly #scheduledEvictions = new Map<string, ReadonlyMap<string, PodItem>>();
  /** Each node's NoExecute taints, as last observed. */
  readonly #taints = new Map<string, readonly DatedTaint[]>();
  #context!: ControllerContext;
  #nodes!: View<NodeItem>;
  #pods!: View<PodItem>;

  constructor(private readonly silence: SilentNodes) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    [this.#nodes, this.#pods] = await Promise.all([context.views.of(nodesView), context.views.of(podsView)]);
    context.watch(this.#nodes, (node, key) => (isTainted(node) || this.#taints.has(key) ? [key] : []));
    context.watch(this.#pods, ({ nodeName }) => (isTainted(this.#nodes.get(nodeName)) ? [nodeName] : []));
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const nowMs = this.#context.clock.now();
    const taints = this.#taintsOf(key, nowMs);
    // While most nodes are silent at once, no pod is evicted from a silent node, unless it is known to be off.
    if (this.silence.isSilent(key) && !this.silence.isConfirmed(key) && !taints.some(isOutOfService))
      return again(RECHECK_MS);
    const due: PodItem[] = [];
    const later = new Map<string, PodItem>();
    let soonest = Number.POSITIVE_INFINITY;
    for (const pod of taints.length > 0 ? this.#pods.by('node', key) : []) {
      const when = pod.terminating || isFinished(pod) ? undefined : evictionTime(taints, pod, nowMs);
      if (when === undefined) continue;
      if (when <= nowMs) due.push(pod);
      else {
        later.set(pod.uid, pod);
        soonest = Math.min(soonest, when);
      }
    }
    this.#reportCancellations(key, later, due);
    await inBatches(due, (pod) => this.#evict(pod, client)).catch((error: unknown) => {
      // The back-off for one pod must not postpone the eviction of the others.
      if (Number.isFinite(soonest)) this.#context.enqueue(key, soonest - nowMs);
      throw error;
    });
    return Number.isFinite(soonest) ? again(soonest - nowMs) : done;
  }

  #taintsOf(node: string, nowMs: number): readonly DatedTaint[] {
    const item = this.#nodes.get(node);
    const taints = noExecuteTaints(item ? evictingTaints(item) : [], this.#taints.get(node) ?? [], nowMs);
    if (taints.length > 0) this.#taints.set(node, taints);
    else this.#taints.delete(node);
    return taints;
  }

  #reportCancellations(node: string, later: ReadonlyMap<string, PodItem>, due: readonly PodItem[]): void {
    const terminating = new Set(due.map(({ uid }) => uid));
    for (const [uid, pod] of this.#scheduledEvictions.get(node) ?? []) {
      const now = this.#pods.get(pod.key);
      if (later.has(uid) || terminating.has(uid) || now?.uid !== uid || now.terminating) continue;
      this.#record(pod, `Cancelling deletion of Pod ${pod.key}`);
    }
    if (later.size > 0) this.#scheduledEvictions.set(node, later);
    else this.#scheduledEvictions.delete(node);
  }

  async #evict(pod: PodItem, client: ResourceClient): Promise<void> {
    this.#record(pod, `Marking for deletion Pod ${pod.key}`);
    const reason = 'DeletionByTaintManager';
    const message = 'Taint manager: deleting due to NoExecute taint';
    await unlessGone(client.evict(pod.key, { preconditions: { uid: pod.uid }, reason, message }));
  }

  #record({ namespace, name, uid }: PodItem, message: string): void {
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name, uid } };
    this.#context.events.record(pod, 'Normal', 'TaintManagerEviction', message);
  }
}

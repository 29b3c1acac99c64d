/**
 * Deletes pods that nothing else will delete: pods on deleted or out-of-service nodes, terminating pods that were never
 * bound, and finished pods beyond a limit. An unfinished pod is marked Failed first, because a controller that counts
 * pods may hold a finalizer until then.
 */
import { setCondition } from '../../../schemas/meta/conditions.js';
import type { Condition, ObjectKey, Pod } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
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
import { concernsOneObject, inBatches } from '../in-batches.js';
import { type NodeItem, nodesView } from '../node-view.js';
import { isFinished, type PodItem, podsView } from '../pod-view.js';
import { unlessGone } from '../write-errors.js';
import { skipItem } from '../../../runtime/process/skipped-items.js';

/** Cannot collide with a pod's key, which always includes a namespace. */
const SWEEP = 'sweep';
const PERIOD_MS = 20_000;
/** kube-controller-manager's --terminated-pod-gc-threshold. */
const FINISHED_MAX = 12_500;
/** How long a node must be missing. A new node may appear in the views later than its pods. */
const QUARANTINE_MS = 40_000;
/**
 * The taint that an operator sets on a node that is known to be down:
 * https://kubernetes.io/docs/concepts/cluster-administration/node-shutdown/#non-graceful-node-shutdown
 */
const OUT_OF_SERVICE = 'node.kubernetes.io/out-of-service';

const isOutOfService = (node: NodeItem | undefined): boolean =>
  node !== undefined && node.conditions['Ready'] !== 'True' && node.taints.some(({ key }) => key === OUT_OF_SERVICE);

export class PodGarbageCollector implements Controller {
  readonly name = 'pod-garbage-collector';
  readonly home = podsHome;
  readonly concurrency = 1;
  /** The monotonic time since which each node has been missing. */
  readonly #missing = new Map<string, number>();
  #context!: ControllerContext;
  #pods!: View<PodItem>;
  #nodes!: View<NodeItem>;

  constructor(private readonly finishedMax = FINISHED_MAX) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    [this.#pods, this.#nodes] = await Promise.all([context.views.of(podsView), context.views.of(nodesView)]);
    context.watchChanges(this.#pods, ({ key, after }) =>
      after && !isFinished(after) && this.#isAbandoned(after) ? [key] : [],
    );
    context.watchChanges(this.#nodes, ({ before, after }) =>
      isOutOfService(after) && !isOutOfService(before) ? [SWEEP] : [],
    );
    context.enqueue(SWEEP);
  }

  /** Whether the pod is terminating and no agent will ever confirm that it has stopped. */
  #isAbandoned({ terminating, nodeName }: PodItem): boolean {
    return terminating && (nodeName === '' || isOutOfService(this.#nodes.get(nodeName)));
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    if (key === SWEEP) return this.#sweep(client);
    const pod = this.#pods.get(key);
    if (pod && this.#isAbandoned(pod)) await this.#remove(pod, client);
    return done;
  }

  async #sweep(client: ResourceClient): Promise<Outcome> {
    const finished: PodItem[] = [];
    const left: PodItem[] = [];
    const nodes = new Set<string>();
    for (const [, pod] of this.#pods.all()) {
      // A node's last good state may still be out of service.
      if (this.#nodes.unreadable?.has(pod.nodeName)) continue;
      if (isFinished(pod) && !pod.terminating) finished.push(pod);
      if (pod.nodeName) nodes.add(pod.nodeName);
      if (this.#isAbandoned(pod)) left.push(pod);
    }
    await this.#removeAll([...this.#surplusOf(finished), ...left], client);
    await this.#removeOrphans(nodes, client);
    return again(PERIOD_MS);
  }

  /** Evicted pods are deleted first, because a Job or a user may still need the others. */
  #surplusOf(finished: PodItem[]): readonly PodItem[] {
    const surplus = finished.length - this.finishedMax;
    if (surplus <= 0) return [];
    finished.sort((a, b) => Number(b.evicted) - Number(a.evicted) || a.createdMs - b.createdMs);
    return finished.slice(0, surplus);
  }

  async #removeOrphans(nodes: ReadonlySet<string>, client: ResourceClient): Promise<void> {
    const now = this.#context.clock.monotonic();
    for (const node of this.#missing.keys()) if (!nodes.has(node) || this.#nodes.get(node)) this.#missing.delete(node);
    for (const node of nodes) {
      if (this.#nodes.get(node)) continue;
      const since = this.#missing.get(node);
      if (since === undefined) this.#missing.set(node, now);
      // A view can be stale, so confirm the node's absence in the store.
      else if (now - since >= QUARANTINE_MS && !(await client.read('nodes', node)))
        await this.#removeAll([...this.#pods.by('node', node)], client, NODE_GONE);
    }
  }

  /** A pod that cannot be deleted waits for the next sweep, which it must not delay. */
  #removeAll(pods: readonly PodItem[], client: ResourceClient, reason?: Partial<Condition>): Promise<void> {
    return inBatches(pods, (pod) =>
      this.#remove(pod, client, reason).catch((error: unknown) => {
        if (!concernsOneObject(error)) throw error;
        skipItem('pod-garbage-collector', `pods/${pod.key}`, error.message);
      }),
    );
  }

  async #remove(pod: PodItem, client: ResourceClient, reason?: Partial<Condition>): Promise<void> {
    const { key, uid } = pod;
    if (!isFinished(pod)) {
      const now = formatTime(this.#context.clock.now());
      await unlessGone(client.updateStatus<Pod>('pods', key, uid, (newest) => failedStatus(newest, now, reason)));
    }
    await unlessGone(client.delete('pods', key, { preconditions: { uid }, gracePeriodSeconds: 0 }));
  }
}

const NODE_GONE = { reason: 'DeletionByPodGC', message: 'PodGC: node no longer exists' };

/** Returns the status with phase Failed. If `reason` is given, it is set as the DisruptionTarget condition. */
function failedStatus({ metadata, status }: Pod, now: string, reason?: Partial<Condition>): Pod['status'] {
  if (!reason) return { ...status, phase: 'Failed' };
  const observed = metadata.generation ? { observedGeneration: metadata.generation } : {};
  const target: Condition = { type: 'DisruptionTarget', status: 'True', ...reason, ...observed };
  const conditions = setCondition(status?.conditions as never, target, now);
  return { ...status, phase: 'Failed', conditions } as unknown as Pod['status'];
}

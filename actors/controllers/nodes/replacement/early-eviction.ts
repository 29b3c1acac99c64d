/** The Replace policy outside sites: evicts the stateless pods of a dead node, if another node can run them. */
import { again, done, type Outcome } from '../../../../runtime/reconcile/controller.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import type { Pod, Taint } from '../../../../schemas/meta/object.js';
import { concernsOneObject, inBatches } from '../../in-batches.js';
import type { NodeItem } from '../../node-view.js';
import type { PodItem } from '../../pod-view.js';
import { unlessGone } from '../../write-errors.js';
import { podReference, type PolicyContext, RECHECK_MS } from '../sites/policy-context.js';
import { type ExplainPlacement, hasOtherNode, isCandidate } from '../sites/replaceable.js';
import { readMovable } from './movable-workload.js';
import { addMovedPods, workloadOf } from './moved-pods.js';

/** The scheduler may not have seen the node's taint yet, or may itself be recovering from the failure. */
const RETRY_MIN_MS = 500;
const REASON = 'DeletionByNodeFailure';

interface Move {
  /** They have one owner. */
  readonly pods: readonly PodItem[];
  readonly isSpread: boolean;
}

const asksForSpread = ({ spec }: Pod): boolean =>
  Boolean(spec.topologySpreadConstraints?.length) ||
  Boolean(spec.affinity?.podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution?.length);

const taintOf = ({ conditions }: NodeItem): Taint => ({
  key: conditions['Ready'] === 'False' ? 'node.kubernetes.io/not-ready' : 'node.kubernetes.io/unreachable',
  effect: 'NoExecute',
});

export class EarlyEviction {
  /** The monotonic time of the first attempt for each dead node. */
  readonly #sinceMs = new Map<string, number>();

  constructor(
    private readonly context: PolicyContext,
    private readonly explainPlacement: ExplainPlacement,
  ) {}

  forget(node: string): void {
    this.#sinceMs.delete(node);
  }

  async reconcile(node: NodeItem, client: ResourceClient): Promise<Outcome> {
    const { clock, pods, silence } = this.context;
    const sinceMs = this.#sinceMs.get(node.name) ?? clock.monotonic();
    this.#sinceMs.set(node.name, sinceMs);
    const candidates = [...pods.by('node', node.name)].filter(isCandidate);
    if (candidates.length === 0) return done;
    const moves: Move[] = [];
    await inBatches([...Map.groupBy(candidates, ({ controller }) => controller!.uid).values()], async (siblings) => {
      const move = await this.#plan(siblings, node, client).catch((error: unknown) => {
        if (!concernsOneObject(error)) throw error;
      });
      if (move) moves.push(move);
    });
    if (silence.isDead(node.name)) await this.#move(moves, node, client);
    return again(Math.min(RECHECK_MS, Math.max(RETRY_MIN_MS, clock.monotonic() - sinceMs)));
  }

  /**
   * One dry run stands for all pods of an owner. Those that then find no room wait as Pending, which costs nothing:
   * unlike the pods of an offline site, they served nobody.
   */
  async #plan(siblings: readonly PodItem[], node: NodeItem, client: ResourceClient): Promise<Move | undefined> {
    const read = await Promise.all(siblings.map((pod) => readMovable(pod, taintOf(node), client)));
    const pods = siblings.filter((_, index) => read[index] !== undefined);
    if (!pods[0] || !(await hasOtherNode(pods[0], node, this.context, this.explainPlacement, client))) return undefined;
    return { pods, isSpread: read.some((pod) => pod !== undefined && asksForSpread(pod)) };
  }

  /** Ignores disruption budgets, as taints do: these pods are down already, and a budget would only keep them down. */
  async #move(moves: readonly Move[], node: NodeItem, client: ResourceClient): Promise<void> {
    const spread = moves.filter(({ isSpread }) => isSpread);
    const counts = spread.map(({ pods }) => [workloadOf(pods[0]!), pods.length] as const);
    await addMovedPods(node, counts, client);
    const message = `Node ${node.name} has failed, and another node can run the pod`;
    const evict = async (pod: PodItem): Promise<void> => {
      const eviction = client.evict(pod.key, { preconditions: { uid: pod.uid }, reason: REASON, message });
      if (await unlessGone(eviction)) this.context.events.record(podReference(pod), 'Normal', REASON, message);
    };
    await inBatches(
      moves.flatMap(({ pods }) => pods),
      evict,
    );
  }
}

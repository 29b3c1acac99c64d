/**
 * Restores the spread of the workloads whose pods were moved away from a node, once that node is back. It evicts at most
 * as many pods as were moved, so it cannot loop.
 */
import { again, done, type Outcome } from '../../../../runtime/reconcile/controller.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import type { ScoredNode } from '../../../../schemas/messages/placement.js';
import { tryEvict } from '../../../../runtime/writes/try-evict.js';
import type { NodeItem } from '../../node-view.js';
import { isActive, isAvailable, type PodItem } from '../../pod-view.js';
import { podReference, type PolicyContext, RECHECK_MS } from '../sites/policy-context.js';
import { type ExplainPlacement, isCandidate } from '../sites/replaceable.js';
import { readOwner } from './movable-workload.js';
import { addMovedPods, parseMovedPods, workloadOf } from './moved-pods.js';

/** A machine that crashes again soon after it boots gets no pods back. */
const STABLE_MS = 60_000;
/** After this time, nobody would connect an eviction with the failure. */
const GIVE_UP_MS = 3_600_000;
const NEXT_MOVE_MS = 5_000;
/** For each owner and attempt. */
const DRY_RUNS_MAX = 16;

/** `waiting`: a move is not safe or not allowed now. `finished`: no move would improve the spread. */
type Step = 'moved' | 'waiting' | 'finished';

const spreadScoreOf = ({ parts }: ScoredNode): number =>
  (parts['PodTopologySpread'] ?? 0) + (parts['InterPodAffinity'] ?? 0);

/** Returns one pod of each node, beginning with the node that has the most. */
function onePerNode(pods: readonly PodItem[]): PodItem[] {
  const byNode = [...Map.groupBy(pods, ({ nodeName }) => nodeName).values()];
  return byNode.sort((a, b) => b.length - a.length).map((own) => own[0]!);
}

export class SpreadRestorer {
  /** The monotonic time since which each returned node has been Ready. */
  readonly #readySinceMs = new Map<string, number>();

  constructor(
    private readonly context: PolicyContext,
    private readonly explainPlacement: ExplainPlacement,
  ) {}

  forget(node: string): void {
    this.#readySinceMs.delete(node);
  }

  async reconcile(node: NodeItem, client: ResourceClient): Promise<Outcome> {
    const nowMs = this.context.clock.monotonic();
    const sinceMs = this.#readySinceMs.get(node.name) ?? nowMs;
    this.#readySinceMs.set(node.name, sinceMs);
    if (nowMs < sinceMs + STABLE_MS) return again(sinceMs + STABLE_MS - nowMs);
    const steps = new Set<Step>();
    for (const [workload, count] of parseMovedPods(node.movedPods)) {
      const step = nowMs > sinceMs + GIVE_UP_MS ? 'finished' : await this.#restore(workload, node, client);
      if (step !== 'waiting') await addMovedPods(node, [[workload, step === 'moved' ? -1 : -count]], client);
      steps.add(step);
    }
    if (steps.has('moved')) return again(NEXT_MOVE_MS);
    return steps.has('waiting') ? again(RECHECK_MS) : done;
  }

  async #restore(workload: string, node: NodeItem, client: ResourceClient): Promise<Step> {
    const pods = this.#activePodsOfWorkload(workload);
    if (pods.length === 0) return 'finished';
    const owner = pods[0]!.controller!.uid;
    const isRollingOut = pods.some(({ controller }) => controller!.uid !== owner);
    if (isRollingOut) return 'waiting';
    const { replicas = 1, minReadySeconds = 0 } = (await readOwner(pods[0]!, client))?.['spec'] ?? {};
    if (replicas < 2) return 'finished';
    // The scheduler would not choose the node yet, as while it is cordoned or its network is starting.
    if (node.taints.some(({ key }) => key.startsWith('node.kubernetes.io/'))) return 'waiting';
    if (!this.#isComplete(owner, replicas, minReadySeconds)) return 'waiting';
    for (const pod of onePerNode(pods.filter(({ nodeName }) => nodeName !== node.name)).slice(0, DRY_RUNS_MAX)) {
      if (!(await this.#wouldImprove(pod))) continue;
      // Another returned node may just have taken a pod of this owner.
      await this.context.pods.fresh();
      if (!this.#isComplete(owner, replicas, minReadySeconds)) return 'waiting';
      if (!(await tryEvict(client, pod.key, pod.uid))) return 'waiting';
      const message = `Evicted to restore the spread of its workload, because node ${node.name} is back`;
      this.context.events.record(podReference(pod), 'Normal', 'Rebalanced', message);
      return 'moved';
    }
    return 'finished';
  }

  #activePodsOfWorkload(workload: string): PodItem[] {
    const neighbors = this.context.pods.by('namespace', workload.split('/')[0]!);
    return [...neighbors].filter((pod) => isCandidate(pod) && workloadOf(pod) === workload);
  }

  #activePodsOf(owner: string): PodItem[] {
    return [...this.context.pods.by('owner', owner)].filter(isActive);
  }

  #isComplete(owner: string, replicas: number, minReadySeconds: number): boolean {
    const nowMs = this.context.clock.now();
    return this.#activePodsOf(owner).filter((pod) => isAvailable(pod, minReadySeconds, nowMs)).length >= replicas;
  }

  /** Whether the pod's node violates a hard constraint, or the scheduler would choose one that spreads better. */
  async #wouldImprove(pod: PodItem): Promise<boolean> {
    const explanation = await this.explainPlacement(pod.key);
    const auction = explanation.kind === 'explained' && explanation.uid === pod.uid ? explanation.now : undefined;
    const best = auction?.best[0];
    if (!auction || !best) return false;
    if (auction.runsOn) return spreadScoreOf(best) > spreadScoreOf(auction.runsOn);
    // A cordon also rules out the pod's node, and is no reason to move it.
    return this.context.nodes.get(pod.nodeName)?.unschedulable === false;
  }
}

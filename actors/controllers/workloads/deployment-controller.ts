/**
 * Rolls out Deployments: https://kubernetes.io/docs/concepts/workloads/controllers/deployment/. The decisions are made
 * in next-rollout.ts.
 */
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
import { podTemplateHash } from '../../../schemas/kinds/apps/pod-template-hash.js';
import { controllerOf, type Deployment, keyOf, type ObjectKey, type ReplicaSet } from '../../../schemas/meta/object.js';
import { followPrePullNodes, writeImageRequests } from './image-pulls/pull-requests.js';
import { nextRollout } from './next-rollout.js';
import { candidatesIn, ownable, ownedBy, ownersOf } from './ownership.js';
import { isFinished, type PodItem, podsView, sparesOf } from '../pod-view.js';
import { replicaSetsView } from './replica-set-workload.js';
import { RolloutWrites } from './rollout-writes.js';
import { workloadsView } from './workload-view.js';

const RECHECK_MS = 100;

const deploymentsView = workloadsView<Deployment>('deployments.apps', 'Deployment');
const selectorOf = ({ spec }: Deployment) => spec?.selector;

export class DeploymentController implements Controller {
  readonly name = 'deployment-controller';
  readonly home = podsHome;
  readonly concurrency = 16;
  #context!: ControllerContext;
  #deployments!: View<Deployment>;
  #replicaSets!: View<ReplicaSet>;
  #pods!: View<PodItem>;
  #prePullNodes!: ReadonlySet<string>;

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    [this.#deployments, this.#replicaSets, this.#pods] = await Promise.all([
      context.views.of(deploymentsView),
      context.views.of(replicaSetsView),
      context.views.of(podsView),
    ]);
    this.#prePullNodes = await followPrePullNodes(context, this.#deployments);
    context.watch(this.#deployments, (_, key) => [key]);
    context.watch(this.#replicaSets, (set) => ownersOf(this.#deployments, ownable(set), selectorOf));
    context.watch(this.#pods, (pod) => this.#keysOf(pod));
  }

  /** Only Recreate and image pulls in sites depend on pods directly. Everything else uses the ReplicaSets' statuses. */
  #keysOf(pod: PodItem): readonly ObjectKey[] {
    const { primaryOwner: controller = pod.controller, namespace, pull } = pod;
    const set = controller?.kind === 'ReplicaSet' && this.#replicaSets.get(keyOf(namespace, controller.name));
    const owner = set ? controllerOf(set) : undefined;
    if (owner?.kind !== 'Deployment') return [];
    const key = keyOf(namespace, owner.name);
    return pull || this.#deployments.get(key)?.spec?.strategy?.type === 'Recreate' ? [key] : [];
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const deployment = this.#deployments.get(key);
    if (!deployment) return done;
    const { clock, events } = this.#context;
    const writes = new RolloutWrites(deployment, client, events, clock);
    if (selectsAll(deployment)) {
      await writes.reportEmptySelector();
      return done;
    }
    const owner = { type: deploymentsView.type, object: deployment, selector: selectorOf(deployment) };
    const owned = await ownedBy(client, owner, replicaSetsView.type, candidatesIn(this.#replicaSets, deployment));
    if (!owned) return again(0);
    const plan = nextRollout({
      deployment,
      replicaSets: owned.map(({ object }) => object),
      hasRunningPods: (uid) => this.#hasRunningPods(uid),
      podsOf: (uid) => this.#pods.by('owner', uid),
      prePullNodes: this.#prePullNodes,
      nowMs: clock.now(),
      hash: podTemplateHash,
    });
    if (!(await writes.apply(plan))) return again(RECHECK_MS);
    if (plan.pulls) await writeImageRequests(client, events, deployment, plan.pulls);
    return plan.requeueAfterMs === undefined ? done : again(plan.requeueAfterMs);
  }

  #hasRunningPods(replicaSetUid: string): boolean {
    for (const owner of [replicaSetUid, sparesOf(replicaSetUid)])
      for (const pod of this.#pods.by('owner', owner)) if (!isFinished(pod)) return true;
    return false;
  }
}

function selectsAll({ spec }: Deployment): boolean {
  const { matchLabels = {}, matchExpressions = [] } = spec?.selector ?? {};
  return Object.keys(matchLabels).length + matchExpressions.length === 0;
}

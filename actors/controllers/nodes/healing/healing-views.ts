/** What the healing controller reads of nodes, pods and their workloads. */
import type { View, Views, ViewSpec } from '../../../../runtime/views/view.js';
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import type { Labels } from '../../../../schemas/meta/label-selector.js';
import {
  controllerOf,
  keyOf,
  type KubeObject,
  type Node,
  type OwnerReference,
  type Pod,
} from '../../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../../schemas/meta/pod-phase.js';
import { NEIGHBORS_CONDITION, SITE_ADDRESS_CONDITION } from '../../../../schemas/sites/neighbors.js';
import { SITE_LABEL, siteOfNode } from '../../../../schemas/sites/site.js';
import {
  HEALING_FEATURE,
  NO_SPARE_ANNOTATION,
  type Primary,
  primaryOf,
  SPARE_CONDITION,
} from '../../../../schemas/kinds/pod/spares.js';
import { findingsOf } from '../../../../schemas/sites/neighbor-condition.js';
import { type NodeItem, nodesView } from '../../node-view.js';
import { ownerTypeOf } from '../sites/replaceable.js';
import { INGRESS_PROXY_CONDITION } from '../../../../networking/proxy/node-condition.js';

export interface HealingNode {
  readonly name: string;
  readonly site: string;
  /** The status of the Ready condition. */
  readonly ready: string | undefined;
  readonly canHeal: boolean;
  readonly servesIngresses: boolean;
  readonly neighborProblem: string | undefined;
  /** The neighbors from which it gets no reports. */
  readonly missed: readonly string[];
  readonly addressProblem: string | undefined;
  /** Such as `DiskPressure`. */
  readonly pressure: string | undefined;
}

export interface HealingPod {
  readonly key: string;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly generation: number;
  readonly labels: Labels;
  /** '' while unbound. */
  readonly node: string;
  /** For a spare, that of its primary. */
  readonly controller: OwnerReference | undefined;
  readonly isReady: boolean;
  /** The agent's last report, which stays true while the node is silent. */
  readonly wasReady: boolean;
  readonly isFinished: boolean;
  readonly wantsNoSpare: boolean;
  /** One that listens on all of its node's addresses. */
  readonly hostPort: number | undefined;
  readonly spare?: SpareState;
}

interface SpareState {
  readonly primary: Primary;
  readonly site: string;
  readonly isStarted: boolean;
  readonly reason: string | undefined;
  /** Why it is unscheduled, unprepared or failed. */
  readonly message: string | undefined;
}

export type Spare = HealingPod & { readonly spare: SpareState };

export interface Workload {
  readonly uid: string;
  /** Such as `Deployment shop/till`. */
  readonly title: string;
  readonly controller: OwnerReference | undefined;
  readonly replicas: number;
  /** Why its pods get no spares, if so. */
  readonly refusal: string | undefined;
}

function problemOf({ status }: Node, type: string): string | undefined {
  const condition = conditionOf(status?.conditions, type);
  return condition?.status === 'True' ? undefined : (condition?.message ?? `it has not reported ${type} yet`);
}

const PRESSURES = ['DiskPressure', 'MemoryPressure', 'PIDPressure'];

const hostPortOf = ({ containers, initContainers = [] }: Pod['spec']): number | undefined =>
  [...containers, ...initContainers]
    .flatMap(({ ports = [] }) => ports)
    .find(({ hostPort, hostIP }) => hostPort && (!hostIP || hostIP === '0.0.0.0'))?.hostPort;

const nodesSpec: ViewSpec<HealingNode> = {
  type: 'nodes',
  project(object, name) {
    const [node, site] = [object as Node, siteOfNode(object)];
    if (site === undefined) return undefined;
    return {
      name,
      site,
      ready: conditionOf(node.status?.conditions, 'Ready')?.status,
      canHeal: node.status?.declaredFeatures?.includes(HEALING_FEATURE) === true,
      servesIngresses: conditionOf(node.status?.conditions, INGRESS_PROXY_CONDITION)?.status === 'True',
      neighborProblem: problemOf(node, NEIGHBORS_CONDITION),
      missed: missedBy(node),
      addressProblem: problemOf(node, SITE_ADDRESS_CONDITION),
      pressure: PRESSURES.find((type) => conditionOf(node.status?.conditions, type)?.status === 'True'),
    };
  },
  indexes: { site: ({ site }) => [site] },
};

function missedBy(node: Node): string[] {
  const { lost = [], mute = [] } = findingsOf(node) ?? {};
  return [...lost, ...mute];
}

function spareStateOf({ spec, status }: Pod, primary: Primary): SpareState {
  const condition = conditionOf(status?.conditions, SPARE_CONDITION);
  const unscheduled = conditionOf(status?.conditions, 'PodScheduled')?.message?.split(
    / (?:no new claims|preemption: )/,
  )[0];
  return {
    primary,
    site: spec.nodeSelector?.[SITE_LABEL] ?? '',
    isStarted: condition?.status === 'True',
    reason: condition?.reason,
    message: status?.message ?? condition?.message ?? unscheduled,
  };
}

/** Has no terminating pods, and no finished ones except spares. */
const podsSpec: ViewSpec<HealingPod> = {
  type: 'pods',
  readsSummaries: true,
  project(object, key) {
    const { metadata, spec, status } = object as Pod;
    const { namespace = '', name, uid, generation = 1, labels = {} } = metadata;
    const [primary, isFinished] = [primaryOf(metadata), isTerminalPhase(status?.phase)];
    if (metadata.deletionTimestamp || (isFinished && !primary)) return undefined;
    return {
      key,
      namespace,
      name,
      uid,
      generation,
      labels,
      node: spec.nodeName ?? '',
      controller: primary?.owner ?? controllerOf(object),
      isReady: conditionOf(status?.conditions, 'Ready')?.status === 'True',
      wasReady: conditionOf(status?.conditions, 'ContainersReady')?.status === 'True',
      isFinished,
      wantsNoSpare: metadata.annotations?.[NO_SPARE_ANNOTATION] !== undefined,
      hostPort: hostPortOf(spec),
      ...(primary && { spare: spareStateOf(object as Pod, primary) }),
    };
  },
  indexes: {
    node: ({ node, spare }) => (spare ? [] : [node]),
    owner: ({ controller }) => (controller ? [controller.uid] : []),
    spares: ({ spare }) => (spare ? [spare.site] : []),
  },
};

const [SETS, DEPLOYMENTS] = ['replicasets.apps', 'deployments.apps'];

export function refusalOf({ metadata, spec: { strategy, template } }: KubeObject): string | undefined {
  if ([metadata, template?.metadata].some((one) => one?.annotations?.[NO_SPARE_ANNOTATION] !== undefined))
    return `it has the annotation ${NO_SPARE_ANNOTATION}`;
  if (strategy?.type === 'Recreate')
    return 'its strategy is Recreate (stop-first in a stack), so it must not run twice';
  return template?.spec?.nodeName ? 'its template has a nodeName' : undefined;
}

const workloadSpecs = [SETS, DEPLOYMENTS, 'replicationcontrollers'].map(
  (type): ViewSpec<Workload> => ({
    type,
    project(object, key) {
      const { kind, metadata, spec } = object;
      if (metadata.deletionTimestamp) return undefined;
      return {
        uid: metadata.uid,
        title: `${kind} ${key}`,
        controller: controllerOf(object),
        replicas: spec.replicas ?? 1,
        refusal: refusalOf(object),
      };
    },
    indexes: { owner: ({ controller }) => (controller ? [controller.uid] : []) },
  }),
);

const quotasSpec: ViewSpec<{ readonly namespace: string }> = {
  type: 'resourcequotas',
  project: ({ metadata: { namespace = '' } }) => ({ namespace }),
  indexes: { namespace: ({ namespace }) => [namespace] },
};

export class HealingViews {
  private constructor(
    readonly nodes: View<HealingNode>,
    readonly pods: View<HealingPod>,
    readonly workloads: readonly View<Workload>[],
    private readonly quotas: View<{ readonly namespace: string }>,
    private readonly allNodes: View<NodeItem>,
  ) {}

  static async open(views: Views): Promise<HealingViews> {
    const workloads = await Promise.all(workloadSpecs.map((spec) => views.of(spec)));
    const [nodes, pods] = [await views.of(nodesSpec), await views.of(podsSpec)];
    return new HealingViews(nodes, pods, workloads, await views.of(quotasSpec), await views.of(nodesView));
  }

  /** Also knows the nodes that are in no site. */
  isSilent(node: string): boolean {
    return this.allNodes.get(node)?.conditions['Ready'] === 'Unknown';
  }

  hasQuota(namespace: string): boolean {
    return [...this.quotas.by('namespace', namespace)].length > 0;
  }

  /** Returns the pod's Deployment, or else its ReplicaSet or ReplicationController. */
  workloadOf(pod: HealingPod): Workload | undefined {
    const find = (type: string | undefined, { name, uid }: OwnerReference): Workload | undefined => {
      const found = this.#viewOf(type)?.get(keyOf(pod.namespace, name));
      return found?.uid === uid ? found : undefined;
    };
    const set = pod.controller && find(ownerTypeOf(pod), pod.controller);
    return set?.controller?.kind === 'Deployment' ? find(DEPLOYMENTS, set.controller) : set;
  }

  /** Includes all revisions, and spares. */
  podsOf(workload: Workload): HealingPod[] {
    const owners = [workload, ...this.#viewOf(SETS)!.by('owner', workload.uid)];
    return owners.flatMap(({ uid }) => [...this.pods.by('owner', uid)]);
  }

  #viewOf(type: string | undefined): View<Workload> | undefined {
    return this.workloads.find((view) => view.type === type);
  }
}

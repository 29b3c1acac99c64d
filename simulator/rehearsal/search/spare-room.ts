/** Recognizes the failures after which every lost pod finds room, in any order, so that no run need show it. Pure. */
import { amountsOf, podRequests } from '../../../schemas/kinds/pod/pod-requests.js';
import { containsLabels } from '../../../schemas/meta/label-selector.js';
import type { Node, Pod } from '../../../schemas/meta/object.js';
import { objectsOf, requiredKeys } from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import { isPerNode, type Workload } from '../model/workloads.js';
import { QUORUM_LABELS } from '../run/perform-step.js';
import type { Scopes } from '../scope/scopes.js';
import { selects } from '../scope/profiles.js';

type Amounts = Record<string, number>;

const UNREACHABLE = 'node.kubernetes.io/unreachable';
/** With more of a zone's nodes lost, but not all, Kubernetes slows or stops its evictions. */
const LOST_SHARE_MAX = 0.5;

/** Whether the pod is evicted from a lost node, and can run on any untainted node that its nodeSelector allows. */
function isFreeToMove({ spec }: Pod): boolean {
  const { affinity, topologySpreadConstraints = [], tolerations = [] } = spec;
  const rules = [affinity?.nodeAffinity, affinity?.podAffinity, affinity?.podAntiAffinity];
  const tolerating = tolerations.filter(({ key, effect }) => (!key || key === UNREACHABLE) && effect !== 'NoSchedule');
  return (
    !rules.some((it) => it?.requiredDuringSchedulingIgnoredDuringExecution) &&
    topologySpreadConstraints.every(({ whenUnsatisfiable }) => whenUnsatisfiable === 'ScheduleAnyway') &&
    tolerating.every(({ tolerationSeconds }) => tolerationSeconds !== undefined)
  );
}

/** Whether all that a new pod refers to still exists, and its namespace has no rule that may be newer than the pod. */
function isAdmittedAgain(pod: Pod, state: ClusterState): boolean {
  const { namespace } = pod.metadata;
  const { serviceAccountName = 'default', priorityClassName, runtimeClassName } = pod.spec;
  return (
    requiredKeys(pod, 'ConfigMap').every((key) => state.of('configmaps').has(key)) &&
    (serviceAccountName === 'default' || state.of('serviceaccounts').has(`${namespace}/${serviceAccountName}`)) &&
    (!priorityClassName || state.of('priorityclasses.scheduling.k8s.io').has(priorityClassName)) &&
    (!runtimeClassName || state.of('runtimeclasses.node.k8s.io').has(runtimeClassName)) &&
    !state.of('namespaces').get(namespace!)?.metadata.labels?.['pod-security.kubernetes.io/enforce'] &&
    !objectsOf(state.copy, 'limitranges').some(({ metadata }) => metadata.namespace === namespace)
  );
}

export class SpareRoom {
  readonly #free = new Map<Node, Amounts>();
  readonly #plain = new Map<Workload, boolean>();
  readonly #pending: readonly Pod[];

  constructor(
    private readonly state: ClusterState,
    private readonly scopes: Scopes,
    /** The unfinished pods by node, and those without a node under ''. */
    private readonly podsByNode: ReadonlyMap<string, readonly Pod[]>,
    private readonly zones: readonly (readonly string[])[],
  ) {
    this.#pending = podsByNode.get('') ?? [];
    for (const name of state.liveNodes) {
      const node = state.of<Node>('nodes').get(name)!;
      if (node.spec?.unschedulable || node.spec?.taints?.length) continue;
      const free = amountsOf(node.status?.allocatable);
      for (const pod of podsByNode.get(name) ?? [])
        for (const [resource, amount] of Object.entries(requestsOf(pod)))
          free[resource] = (free[resource] ?? 0) - amount;
      this.#free.set(node, free);
    }
  }

  isEnoughWithout(nodes: readonly string[]): boolean {
    const workloadOf = ({ metadata }: Pod) => this.state.workloads.byUid.get(metadata.uid)!;
    const lost = nodes.flatMap((name) => this.podsByNode.get(name) ?? []).filter((pod) => !isPerNode(workloadOf(pod)));
    if (!this.#keepsEvicting(nodes) || !lost.every((pod) => this.#isPlain(workloadOf(pod)))) return false;
    const selector = lost.flatMap(({ spec }) => Object.entries(spec.nodeSelector ?? {}));
    const distinct = [...new Map(selector.map((entry) => [String(entry), Object.fromEntries([entry])])).values()];
    const largest: Amounts = {};
    for (const pod of [...lost, ...this.#pending])
      for (const [name, amount] of Object.entries(requestsOf(pod)))
        largest[name] = Math.max(largest[name] ?? 0, amount);
    const places = [...this.#free]
      .filter(([{ metadata }]) => !nodes.includes(metadata.name))
      .filter(([{ metadata }]) => distinct.every((wanted) => containsLabels(wanted, metadata.labels)))
      .reduce((sum, [, free]) => sum + countPlaces(free, largest), 0);
    return lost.length === 0 || places >= lost.length + this.#pending.length;
  }

  #keepsEvicting(nodes: readonly string[]): boolean {
    const labelsOf = (name: string) => this.state.of('nodes').get(name)!.metadata.labels ?? {};
    if (nodes.some((name) => QUORUM_LABELS.some((label) => label in labelsOf(name)))) return false;
    if (this.state.liveNodes.size < this.state.of('nodes').size) return false;
    const shareOf = (zone: readonly string[]) => zone.filter((name) => nodes.includes(name)).length / zone.length;
    return this.zones.map(shareOf).every((share) => share <= LOST_SHARE_MAX || share === 1);
  }

  #isPlain(workload: Workload): boolean {
    if (!this.#plain.has(workload)) this.#plain.set(workload, this.#isReplacedAnywhere(workload));
    return this.#plain.get(workload)!;
  }

  #isReplacedAnywhere(workload: Workload): boolean {
    const { state, scopes } = this;
    const pods = [...workload.pods.values()];
    const profile = scopes.profileOf(workload);
    const repels = (other: Workload) => other !== workload && selects(scopes.profileOf(other), profile);
    return (
      workload.kind === 'Deployment' &&
      scopes.isSettled(workload) &&
      !scopes.hasQuota(workload) &&
      !profile.hasClaims &&
      !profile.hasHostPorts &&
      pods.every(isFreeToMove) &&
      profile.groups.length === 0 &&
      isAdmittedAgain(pods[0]!, state) &&
      ![...state.workloads.all.values()].some(repels)
    );
  }
}

const requestsOf = ({ spec }: Pod): Amounts => ({ ...podRequests(spec), pods: 1 });

function countPlaces(free: Amounts, size: Amounts): number {
  const counts = Object.entries(size).map(([name, amount]) => (amount > 0 ? (free[name] ?? 0) / amount : Infinity));
  return Math.max(0, Math.floor(Math.min(...counts)));
}

/** Chooses nodes for claims, so that their pods can run there. Pure. */
import { type NodeItem, nodesView } from '../../../../actors/controllers/node-view.js';
import { placementOf } from '../../../../actors/controllers/workloads/placement.js';
import { claimsOf } from '../../../../schemas/kinds/pod/pod-claims.js';
import { amountsOf, hostPortsOf, podRequests } from '../../../../schemas/kinds/pod/pod-requests.js';
import { matchesSelector } from '../../../../schemas/meta/label-selector.js';
import { controllerOf, type Node, type Pod } from '../../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../../schemas/meta/pod-phase.js';

export interface ClaimGroup {
  /** As `namespace/name`. */
  readonly claims: readonly string[];
  readonly pods: readonly Pod[];
}

interface Candidate {
  readonly node: NodeItem;
  readonly allocatable: Readonly<Record<string, number>>;
  readonly pods: Pod[];
  claims: number;
}

export const SIMULATED = 'node.troupe.dev/simulated';

/** Claims that share a pod, directly or through others, form one group. */
export function groupByPods(claims: readonly string[], pods: readonly Pod[]): ClaimGroup[] {
  const groups = new Map<string, ClaimGroup>(claims.map((key) => [key, { claims: [key], pods: [] }]));
  for (const pod of pods.filter(({ status }) => !isTerminalPhase(status?.phase))) {
    const joined = [...new Set(claimsOf(pod).flatMap(({ key }) => groups.get(key) ?? []))];
    const group = { claims: joined.flatMap((one) => one.claims), pods: [...joined.flatMap((one) => one.pods), pod] };
    for (const key of group.claims) groups.set(key, group);
  }
  return [...new Set(groups.values())];
}

export class NodeChooser {
  readonly #candidates: Candidate[];

  constructor(nodes: readonly Node[], pods: readonly Pod[]) {
    const byNode = Map.groupBy(
      pods.filter(({ status }) => !isTerminalPhase(status?.phase)),
      ({ spec }) => spec.nodeName,
    );
    this.#candidates = nodes.map((node) => {
      const own = byNode.get(node.metadata.name) ?? [];
      return {
        node: nodesView.project(node, node.metadata.name)!,
        allocatable: amountsOf(node.status?.allocatable),
        pods: own,
        claims: own.flatMap(claimsOf).length,
      };
    });
  }

  /**
   * Chooses in the site of `origin`, if that node exists. Prefers `origin`, then nodes without another replica, then
   * those with few claims. Later choices count the group as placed. Undefined if no node fits.
   */
  choose(group: ClaimGroup, origin: string | undefined, excluded: readonly string[] = []): string | undefined {
    const from = this.#candidates.find(({ node }) => node.name === origin);
    const owners = group.pods.flatMap((pod) => controllerOf(pod)?.uid ?? []);
    const replicasOn = ({ pods }: Candidate) =>
      pods.filter((pod) => owners.includes(controllerOf(pod)?.uid ?? '')).length;
    const [best] = this.#candidates
      .filter(({ node }) => !excluded.includes(node.name) && node.labels[SIMULATED] === from?.node.labels[SIMULATED])
      .filter((one) => (!from || one.node.site === from.node.site) && fits(group.pods, one))
      .sort(
        (a, b) =>
          +(b === from) - +(a === from) ||
          +!!a.node.site - +!!b.node.site ||
          replicasOn(a) - replicasOn(b) ||
          a.claims - b.claims,
      );
    if (!best) return undefined;
    best.pods.push(...group.pods);
    best.claims += group.claims.length;
    return best.node.name;
  }
}

function fits(pods: readonly Pod[], { node, allocatable, pods: others }: Candidate): boolean {
  if (node.conditions['Ready'] !== 'True' || node.unschedulable) return false;
  // The later pod of an unused claim probably tolerates no taint.
  const specs = pods.length > 0 ? pods.map(({ spec }) => spec) : [{ containers: [] }];
  const requests = [...pods, ...others].map(({ spec }) => podRequests(spec));
  const hasRoom = (name: string) =>
    requests.reduce((sum, one) => sum + (one[name] ?? 0), 0) <= (allocatable[name] ?? 0);
  return (
    specs.every((spec) => placementOf({ spec: { ...spec, nodeName: undefined } }, node).starts) &&
    specs.flatMap((spec) => Object.keys(podRequests(spec))).every(hasRoom) &&
    !pods.some((pod) => others.some((other) => excludes(pod, other) || excludes(other, pod)))
  );
}

function excludes({ metadata, spec }: Pod, other: Pod): boolean {
  const terms = spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  const isNear = metadata.namespace === other.metadata.namespace;
  return (
    (isNear && terms.some(({ labelSelector }) => matchesSelector(labelSelector, other.metadata.labels))) ||
    hostPortsOf(spec).some((a) => hostPortsOf(other.spec).some((b) => a.port === b.port && a.protocol === b.protocol))
  );
}

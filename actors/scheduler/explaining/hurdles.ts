/** Lists everything that keeps a pod off a node. A normal bid stops at the first filter that fails. */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { Hurdle } from '../../../schemas/messages/placement.js';
import { labelHurdles, taintHurdles } from '../../../schemas/meta/node-hurdles.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { matchesTerm } from '../../../schemas/meta/node-terms.js';
import { checkDeclaredFeatures } from '../filters/node-declared-features.js';
import { isPortInUse } from '../filters/node-ports.js';
import { checkCordon } from '../filters/node-unschedulable.js';
import { checkAgentVersion } from '../filters/outdated-agent.js';
import type { NodeUse, FilterFailure } from '../filters/filter-failure.js';
import type { CompiledProfile } from '../profiles/compiled-profile.js';
import { checkInterPodAffinity } from '../topology/inter-pod-affinity.js';
import type { Domains, TopologyRules } from '../topology/topology-rules.js';
import { checkSpread } from '../topology/pod-topology-spread.js';

const CORDON_TAINT = 'node.kubernetes.io/unschedulable';

export interface HurdleInput {
  readonly profile: CompiledProfile;
  readonly request: PodRequest;
  /** The request without host ports, since a port conflict would hide the results of the resource filter. */
  readonly portless: PodRequest;
}

export const hurdleInputOf = (profile: CompiledProfile, request: PodRequest): HurdleInput => ({
  profile,
  request,
  portless: request.hostPorts.length === 0 ? request : { ...request, hostPorts: [] },
});

/** Constraints from outside the node: the pod's volumes and other pods. */
export interface ClusterConstraints {
  readonly barred?: FilterFailure | undefined;
  readonly rules?: TopologyRules | undefined;
  readonly domains?: Domains | undefined;
}

/** Returns the hurdles, roughly in the order of kube-scheduler's filters. An empty list means that the pod fits. */
export function hurdlesOf(
  input: HurdleInput,
  node: NodeFacts,
  use: NodeUse,
  { barred, rules, domains }: ClusterConstraints = {},
): Hurdle[] {
  const checksFeatures = input.profile.settings.filters.includes('NodeDeclaredFeatures');
  const hurdles = [
    ...ruleHurdles(checkAgentVersion(node)),
    ...eligibilityHurdles(input, node),
    ...ruleHurdles(checksFeatures ? checkDeclaredFeatures(node, input.request) : undefined),
    ...portHurdles(input, use),
    ...resourceHurdles(input, node, use),
    ...ruleHurdles(barred),
  ];
  if (rules && domains)
    hurdles.push(...ruleHurdles(checkSpread(rules, domains), checkInterPodAffinity(rules, domains)));
  return hurdles;
}

function* eligibilityHurdles(
  { profile: { settings }, request }: HurdleInput,
  node: NodeFacts,
): IterableIterator<Hurdle> {
  const { filters, addedAffinity } = settings;
  const isCordoned = filters.includes('NodeUnschedulable') && checkCordon(node, request) !== undefined;
  if (isCordoned) yield { kind: 'cordon', what: '' };
  if (filters.includes('TaintToleration')) {
    // A cordoned node also has the unschedulable taint. Do not report both.
    const taints = isCordoned ? node.taints.filter(({ key }) => key !== CORDON_TAINT) : node.taints;
    yield* taintHurdles(taints, request.tolerations);
  }
  if (!filters.includes('NodeAffinity')) return;
  const added = addedAffinity?.requiredTerms;
  if (added && !added.some((term) => matchesTerm(term, node)))
    yield { kind: 'rule', what: "the profile's node affinity" };
  yield* labelHurdles(request, node);
}

function* portHurdles({ request }: HurdleInput, use: NodeUse): IterableIterator<Hurdle> {
  for (const port of request.hostPorts) {
    if (isPortInUse(port, use)) yield { kind: 'port', what: `${port.port}/${port.protocol}` };
  }
}

const INSUFFICIENT = 'Insufficient ';

function* resourceHurdles({ profile, portless }: HurdleInput, node: NodeFacts, use: NodeUse): IterableIterator<Hurdle> {
  for (const reason of profile.checkCapacity(node, use, portless)?.reasons ?? []) {
    if (reason === 'Too many pods') yield { kind: 'resource', what: 'pods' };
    else if (reason.startsWith(INSUFFICIENT)) yield { kind: 'resource', what: reason.slice(INSUFFICIENT.length) };
    else yield { kind: 'rule', what: reason };
  }
}

const ruleHurdles = (...failures: (FilterFailure | undefined)[]): Hurdle[] =>
  failures.flatMap((failure) => (failure?.reasons ?? []).map((what) => ({ kind: 'rule' as const, what })));

/** Returns how much of a resource the node lacks: CPU in millicores, other resources in their base units. */
export function shortfallOf(resource: string, { request }: HurdleInput, node: NodeFacts, use: NodeUse): number {
  switch (resource) {
    case 'pods':
      return use.pods + 1 - node.pods;
    case 'cpu':
      return use.cpuMillis + request.cpuMillis - node.cpuMillis;
    case 'memory':
      return use.memoryBytes + request.memoryBytes - node.memoryBytes;
    default:
      return (use.others.get(resource) ?? 0) + (request.others[resource] ?? 0) - (node.others[resource] ?? 0);
  }
}

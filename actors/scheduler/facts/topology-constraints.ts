/** Extracts a pod's constraints on other pods: pod affinity, pod anti-affinity and topology spread. */
import type { LabelSelector, Labels } from '../../../schemas/meta/label-selector.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type {
  PodIdentity,
  PodRequest,
  PodRules,
  PodTerm,
  SpreadConstraint,
} from '../../../schemas/messages/auction.js';

export type TopologyConstraints = Pick<PodRequest, 'self' | 'podAffinity' | 'podAntiAffinity' | 'spread'>;

const NO_CONSTRAINTS: TopologyConstraints = {};

function podTerm(term: any, namespace: string): PodTerm {
  const { topologyKey, labelSelector, namespaceSelector, namespaces = [] } = term;
  return {
    topologyKey,
    ...(labelSelector ? { labelSelector } : {}),
    namespaces: namespaces.length === 0 && !namespaceSelector ? [namespace] : namespaces,
    ...(namespaceSelector ? { namespaceSelector } : {}),
  };
}

function podRules(rules: any, namespace: string): PodRules | undefined {
  const required = rules?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  const preferred = rules?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  if (required.length + preferred.length === 0) return undefined;
  return {
    required: required.map((term: any) => podTerm(term, namespace)),
    preferred: preferred.map(({ weight, podAffinityTerm }: any) => ({
      weight,
      term: podTerm(podAffinityTerm, namespace),
    })),
  };
}

function spreadConstraint(constraint: any): SpreadConstraint {
  const { topologyKey, maxSkew, minDomains, whenUnsatisfiable, labelSelector } = constraint;
  return {
    topologyKey,
    maxSkew,
    minDomains: minDomains ?? 1,
    isHard: whenUnsatisfiable !== 'ScheduleAnyway',
    ...(labelSelector ? { labelSelector } : {}),
    honorsAffinity: constraint.nodeAffinityPolicy !== 'Ignore',
    honorsTaints: constraint.nodeTaintsPolicy === 'Honor',
  };
}

function addKeys(keys: Set<string>, selector: LabelSelector | undefined): void {
  for (const key in selector?.matchLabels) keys.add(key);
  for (const { key } of selector?.matchExpressions ?? []) keys.add(key);
}

/**
 * Keeps only the labels that the pod's own selectors use. Others may differ between otherwise equivalent pods, such as
 * StatefulSet pod names and Job indexes.
 */
function selfOf(namespace: string, labels: Labels, rules: readonly (PodRules | undefined)[], spread: any): PodIdentity {
  const keys = new Set<string>();
  for (const { required = [], preferred = [] } of rules.flatMap((rule) => rule ?? [])) {
    for (const { labelSelector } of required) addKeys(keys, labelSelector);
    for (const { term } of preferred) addKeys(keys, term.labelSelector);
  }
  for (const { labelSelector } of spread ?? []) addKeys(keys, labelSelector);
  const own: Record<string, string> = {};
  for (const key of [...keys].sort()) if (Object.hasOwn(labels, key)) own[key] = labels[key]!;
  return { namespace, labels: own };
}

/** `matchLabelKeys` and `mismatchLabelKeys` need no handling: they were merged into the selectors at pod creation. */
export function topologyConstraintsOf({ metadata, spec }: Pod): TopologyConstraints {
  const { affinity } = spec;
  const constraints = spec.topologySpreadConstraints;
  if (!affinity?.podAffinity && !affinity?.podAntiAffinity && !constraints?.length) return NO_CONSTRAINTS;
  const namespace = metadata.namespace ?? '';
  const podAffinity = podRules(affinity?.podAffinity, namespace);
  const podAntiAffinity = podRules(affinity?.podAntiAffinity, namespace);
  const spread = constraints?.length ? constraints.map(spreadConstraint) : undefined;
  if (!podAffinity && !podAntiAffinity && !spread) return NO_CONSTRAINTS;
  return {
    self: selfOf(namespace, metadata.labels ?? {}, [podAffinity, podAntiAffinity], spread),
    ...(podAffinity ? { podAffinity } : {}),
    ...(podAntiAffinity ? { podAntiAffinity } : {}),
    ...(spread ? { spread } : {}),
  };
}

/** Summarizes how a workload's pods can affect the placement of other pods, apart from their requests. Pure. */
import { GROUP_LABEL } from '../../../actors/scheduler/facts/pod-group.js';
import { claimsOf } from '../../../schemas/kinds/pod/pod-claims.js';
import { hostPortsOf } from '../../../schemas/kinds/pod/pod-requests.js';
import { compileSelector, type LabelPredicate, type Labels } from '../../../schemas/meta/label-selector.js';
import type { KubeObject, Pod, PodSpec } from '../../../schemas/meta/object.js';
import { declaredPortsOf, templateOf } from '../model/templates.js';

export interface Profile {
  readonly namespace: string;
  readonly labels: readonly Labels[];
  /** The selectors of affinity and spread constraints. They ignore namespaces, and so err towards a match. */
  readonly selectors: readonly LabelPredicate[];
  readonly hasHostPorts: boolean;
  readonly hasClaims: boolean;
  /** The pod groups that it belongs to, which are scheduled as a whole. */
  readonly groups: readonly string[];
}

function selectorsOf({ affinity, topologySpreadConstraints = [] }: PodSpec): string[] {
  const terms = [affinity?.podAffinity, affinity?.podAntiAffinity].flatMap((rules) => [
    ...(rules?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(rules?.preferredDuringSchedulingIgnoredDuringExecution?.map(({ podAffinityTerm }) => podAffinityTerm) ?? []),
  ]);
  return [...terms, ...topologySpreadConstraints].map(({ labelSelector }) => JSON.stringify(labelSelector ?? null));
}

/** In a template with hostNetwork, the ports have no hostPort yet. */
const usesHostPorts = (pod: Pod): boolean =>
  hostPortsOf(pod.spec).length > 0 || (!!pod.spec.hostNetwork && declaredPortsOf(pod).length > 0);

/** Covers the pods, and those that the object's template would give. */
export function profileOf(namespace: string, object: KubeObject | undefined, pods: readonly Pod[]): Profile {
  const template = templateOf(object);
  const all = template?.spec ? [...pods, { ...template, metadata: { ...template.metadata, namespace } } as Pod] : pods;
  const labels = new Map(all.map(({ metadata }) => [JSON.stringify(metadata.labels), metadata.labels ?? {}]));
  const selectors = new Set(all.flatMap(({ spec }) => selectorsOf(spec)));
  return {
    namespace,
    labels: [...labels.values()],
    selectors: [...selectors].map((text) => compileSelector(JSON.parse(text))),
    hasHostPorts: all.some(usesHostPorts),
    hasClaims: !!object?.['spec']?.volumeClaimTemplates?.length || all.some((pod) => claimsOf(pod).length > 0),
    groups: [...labels.values()].flatMap((it) => (it[GROUP_LABEL] ? `${namespace}/${it[GROUP_LABEL]}` : [])),
  };
}

export const selects = (a: Profile, b: Profile): boolean => a.selectors.some((matches) => b.labels.some(matches));

export const interact = (a: Profile, b: Profile): boolean =>
  (a.hasHostPorts && b.hasHostPorts) ||
  (a.hasClaims && b.hasClaims) ||
  a.groups.some((group) => b.groups.includes(group)) ||
  selects(a, b) ||
  selects(b, a);

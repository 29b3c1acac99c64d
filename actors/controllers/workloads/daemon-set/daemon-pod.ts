/** The tolerations and labels added to DaemonSet pods, and the check whether a pod is up to date. Pure. */
import type { DaemonSet, PodTemplateSpec, Toleration } from '../../../../schemas/meta/object.js';
import type { PodItem } from '../../pod-view.js';

/** The label with the hash of a pod's revision. The ControllerRevision has the same label. */
export const HASH = 'controller-revision-hash';
const GENERATION = 'pod-template-generation';
/** The DaemonSet's annotation that counts changes of its template. `GENERATION` copies it to pods. */
const GENERATION_OF_SET = 'deprecated.daemonset.template.generation';

const tolerate = (name: string, effect: 'NoExecute' | 'NoSchedule'): Toleration => ({
  key: `node.kubernetes.io/${name}`,
  operator: 'Exists',
  effect,
});
const always = [
  tolerate('not-ready', 'NoExecute'),
  tolerate('unreachable', 'NoExecute'),
  tolerate('disk-pressure', 'NoSchedule'),
  tolerate('memory-pressure', 'NoSchedule'),
  tolerate('pid-pressure', 'NoSchedule'),
  tolerate('unschedulable', 'NoSchedule'),
];
/** A host-network pod may be the one that provides the node's network. */
const onHostNetwork = [...always, tolerate('network-unavailable', 'NoSchedule')];

/** Returns the template with the tolerations that keep pods on an unhealthy node indefinitely. */
export function daemonTemplate({ spec: { template } }: Pick<DaemonSet, 'spec'>): PodTemplateSpec {
  const { spec = { containers: [] } } = template;
  const added = spec.hostNetwork ? onHostNetwork : always;
  const isAdded = ({ key, operator, effect }: Toleration) =>
    operator === 'Exists' && added.some((toleration) => toleration.key === key && toleration.effect === effect);
  const own = (spec.tolerations ?? []).filter((toleration) => !isAdded(toleration));
  return { ...template, spec: { ...spec, tolerations: [...own, ...added] } };
}

/** Returns the labels for pods of the current template, whose revision has the given hash. */
export function revisionLabels({ metadata }: DaemonSet, hash: string): Readonly<Record<string, string>> {
  const generation = metadata.annotations?.[GENERATION_OF_SET];
  return { [HASH]: hash, ...(generation !== undefined && { [GENERATION]: generation }) };
}

export const hashOf = ({ labels }: { labels?: PodItem['labels'] }): string | undefined => labels?.[HASH];

/**
 * Whether the pod has the current template. Its revision hash decides. If that revision no longer exists, its
 * generation decides, so that replacing a revision object does not restart pods. The generation alone is not enough:
 * pods of an earlier DaemonSet may have the same one with another template. `others` are the hashes of all non-current
 * revisions.
 */
export function hasCurrentTemplate(
  pod: PodItem,
  { [HASH]: hash, [GENERATION]: generation }: Readonly<Record<string, string>>,
  others: ReadonlySet<string | undefined>,
): boolean {
  if (hashOf(pod) === hash) return true;
  return !others.has(hashOf(pod)) && generation !== undefined && pod.labels?.[GENERATION] === generation;
}

/**
 * matchLabelKeys and mismatchLabelKeys become expressions of the selectors when a pod is created (KEP-3633, KEP-3243).
 */
import type { IPodAffinityTerm, IPodSpec } from '../../api/core-v1.js';
import type { SelectorInput } from '../../meta/label-selector.js';
import type { Input } from '../input.js';

type Labels = Readonly<Record<string, string>> | undefined;

function extend(selector: SelectorInput, keys: readonly string[] | undefined, operator: string, labels: Labels): void {
  const added = keys?.flatMap((key) =>
    labels && Object.hasOwn(labels, key) ? { key, operator, values: [labels[key]!] } : [],
  );
  if (added?.length) selector.matchExpressions = [...(selector.matchExpressions ?? []), ...added];
}

function extendTerm(term: Input<IPodAffinityTerm> | undefined, labels: Labels): void {
  if (!term?.labelSelector) return; // An absent selector matches nothing, whatever is added to it.
  extend(term.labelSelector, term.matchLabelKeys, 'In', labels);
  extend(term.labelSelector, term.mismatchLabelKeys, 'NotIn', labels);
}

/** Modifies the pod in place. Call it once, when the pod is created. */
export function applyMatchLabelKeys(pod: {
  metadata: { labels?: Labels };
  spec: Pick<Input<IPodSpec>, 'affinity' | 'topologySpreadConstraints'>;
}): void {
  const { affinity, topologySpreadConstraints } = pod.spec;
  const { labels } = pod.metadata;
  for (const kind of ['podAffinity', 'podAntiAffinity'] as const) {
    const rules = affinity?.[kind];
    for (const term of rules?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
      extendTerm(term.podAffinityTerm, labels);
    for (const term of rules?.requiredDuringSchedulingIgnoredDuringExecution ?? []) extendTerm(term, labels);
  }
  for (const constraint of topologySpreadConstraints ?? []) extendTerm(constraint, labels);
}

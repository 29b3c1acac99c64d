/** Formats a selector as the Go struct that Kubernetes prints in its autoscaler's messages. Pure. */
import type { IMetricIdentifier } from '../../../schemas/api/autoscaling-v2.js';

export function formatGoSelector(selector: IMetricIdentifier['selector']): string {
  if (!selector) return 'nil';
  const labels = Object.entries(selector.matchLabels ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const equalities = labels.map(([key, value]) => `${key}: ${value},`).join('');
  const requirements = (selector.matchExpressions ?? []).map(({ key, operator, values = [] }) => {
    return `LabelSelectorRequirement{Key:${key},Operator:${operator},Values:[${values.join(' ')}],},`;
  });
  const expressions = `[]LabelSelectorRequirement{${requirements.join('')}}`;
  return `&LabelSelector{MatchLabels:map[string]string{${equalities}},MatchExpressions:${expressions},}`;
}

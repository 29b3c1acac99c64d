/** Warnings about deprecated node labels. */
import type { INodeSelectorTerm } from '../../api/core-v1.js';
import type { Input } from '../input.js';
import type { Path } from './pod-path.js';

const SUCCESSORS: Readonly<Record<string, readonly [since: string, successor: string]>> = {
  'beta.kubernetes.io/arch': ['v1.14', 'kubernetes.io/arch'],
  'beta.kubernetes.io/os': ['v1.14', 'kubernetes.io/os'],
  'failure-domain.beta.kubernetes.io/region': ['v1.17', 'topology.kubernetes.io/region'],
  'failure-domain.beta.kubernetes.io/zone': ['v1.17', 'topology.kubernetes.io/zone'],
  'beta.kubernetes.io/instance-type': ['v1.17', 'node.kubernetes.io/instance-type'],
};
const OTHERS: Readonly<Record<string, string>> = {
  'app.kubernetes.io/created-by': 'deprecated since v1.9',
  'scheduler.alpha.kubernetes.io/preferAvoidPods': 'deprecated since v1.22; use Taints and Tolerations instead',
  'node-role.kubernetes.io/master': 'use "node-role.kubernetes.io/control-plane" instead',
};

/** Returns the stable replacement of a deprecated label, or else the label itself. */
export const stableNodeLabel = (key: string): string => (Object.hasOwn(SUCCESSORS, key) ? SUCCESSORS[key]![1] : key);

/** Returns Kubernetes' warning if the label is deprecated. */
export function nodeLabelDeprecation(key: string): string | undefined {
  if (Object.hasOwn(OTHERS, key)) return OTHERS[key];
  if (!Object.hasOwn(SUCCESSORS, key)) return undefined;
  const [since, successor] = SUCCESSORS[key]!;
  return `deprecated since ${since}; use "${successor}" instead`;
}

/** Warnings about the expressions in the selector or term at `path`. */
export function nodeExpressionWarnings(path: Path, { matchExpressions = [] }: Input<INodeSelectorTerm>): string[] {
  return matchExpressions.flatMap(({ key = '' }, i) => {
    const deprecation = nodeLabelDeprecation(key);
    return deprecation ? [`${path.child('matchExpressions').index(i).child('key')}: ${key} is ${deprecation}`] : [];
  });
}

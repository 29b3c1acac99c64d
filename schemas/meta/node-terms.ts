/**
 * Matches the node affinity terms of pods and volumes. Pure. See
 * https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/.
 */
import { parseInteger } from '../go/numbers.js';
import type { NodeExpression, NodeTerm } from '../messages/auction.js';
import type { Labels } from './label-selector.js';

export interface LabeledNode {
  readonly name: string;
  /** Must have no prototype if keys such as `constructor` can be looked up. */
  readonly labels: Labels;
}

/** Returns NaN, which fails every comparison, if the text is not an int64. */
const integer = (text = ''): bigint | number => parseInteger(text) ?? Number.NaN;

function matchesExpression({ operator, values = [] }: NodeExpression, actual: string | undefined): boolean {
  switch (operator) {
    case 'In':
      return actual !== undefined && values.includes(actual);
    case 'NotIn':
      return actual === undefined || !values.includes(actual);
    case 'Exists':
      return actual !== undefined;
    case 'DoesNotExist':
      return actual === undefined;
    case 'Gt':
      return integer(actual) > integer(values[0]);
    case 'Lt':
      return integer(actual) < integer(values[0]);
    default:
      return false;
  }
}

/** An empty term matches nothing. */
export function matchesTerm(term: NodeTerm, node: LabeledNode): boolean {
  const { matchExpressions = [], matchFields = [] } = term;
  if (matchExpressions.length + matchFields.length === 0) return false;
  return (
    matchExpressions.every((expression) => matchesExpression(expression, node.labels[expression.key])) &&
    matchFields.every((expression) =>
      matchesExpression(expression, expression.key === 'metadata.name' ? node.name : undefined),
    )
  );
}

/**
 * Whether a volume with these node affinity terms is accessible from the node; always true without terms. As in
 * Kubernetes, only labels are matched, so a term that requires a node name matches no node.
 */
export const isReachable = (terms: readonly NodeTerm[] | undefined, { labels }: Pick<LabeledNode, 'labels'>): boolean =>
  terms === undefined || terms.some((term) => matchesTerm(term, { name: '', labels }));

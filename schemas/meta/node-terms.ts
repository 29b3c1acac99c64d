/** Terms of a node affinity, of pods and of volumes: https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/. Pure. */
import { parseInteger } from '../go/numbers.js';
import type { NodeExpression, NodeTerm } from '../messages/auction.js';
import type { Labels } from './label-selector.js';

export interface Located {
  readonly name: string;
  /** Without a prototype, where names like `constructor` may be asked for. */
  readonly labels: Labels;
}

/** NaN, which is neither greater nor less than anything, for what is no int64. */
const integer = (text = ''): bigint | number => parseInteger(text) ?? Number.NaN;

function holds({ operator, values = [] }: NodeExpression, actual: string | undefined): boolean {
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
export function matchesTerm(term: NodeTerm, node: Located): boolean {
  const { matchExpressions = [], matchFields = [] } = term;
  if (matchExpressions.length + matchFields.length === 0) return false;
  return (
    matchExpressions.every((expression) => holds(expression, node.labels[expression.key])) &&
    matchFields.every((expression) => holds(expression, expression.key === 'metadata.name' ? node.name : undefined))
  );
}

/** Whether what has these terms (none: no wishes) can be reached from the node. As in Kubernetes by labels alone: a term that asks for a node's name matches none. */
export const isReachable = (terms: readonly NodeTerm[] | undefined, { labels }: Pick<Located, 'labels'>): boolean =>
  terms === undefined || terms.some((term) => matchesTerm(term, { name: '', labels }));

/**
 * Evaluates label selectors and node selector terms.
 * https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/
 */
import { type LabelSelector, labelOf, type Labels, type NodeSelectorTerm, type Requirement } from './objects.js';

const WHOLE_NUMBER = /^[+-]?[0-9]+$/;

/** For Gt and Lt, both sides must be integers as parsed by Go's ParseInt. */
function compares(operator: string, actual: string | undefined, bound: string | undefined): boolean {
  if (actual === undefined || bound === undefined) return false;
  if (!WHOLE_NUMBER.test(actual) || !WHOLE_NUMBER.test(bound)) return false;
  return operator === 'Gt' ? BigInt(actual) > BigInt(bound) : BigInt(actual) < BigInt(bound);
}

function meets({ operator, values = [] }: Requirement, actual: string | undefined): boolean {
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
    case 'Lt':
      return compares(operator, actual, values[0]);
    default:
      throw new Error(`no such operator: ${operator}`);
  }
}

/** All labels and expressions must match. A missing selector selects nothing, and an empty one selects everything. */
export function selects(selector: LabelSelector | undefined, labels: Labels): boolean {
  if (!selector) return false;
  const { matchLabels = {}, matchExpressions = [] } = selector;
  return (
    Object.entries(matchLabels).every(([key, value]) => labelOf(labels, key) === value) &&
    matchExpressions.every((requirement) => meets(requirement, labelOf(labels, requirement.key)))
  );
}

/**
 * `matchLabelKeys` adds `key in (the pod's own value)` and `mismatchLabelKeys` `key notin (…)`, for the keys that the
 * pod has.
 */
export function withOwnLabels(
  selector: LabelSelector | undefined,
  own: Labels,
  matchKeys: readonly string[] = [],
  mismatchKeys: readonly string[] = [],
): LabelSelector | undefined {
  if (!selector) return undefined;
  const added = (keys: readonly string[], operator: string): Requirement[] =>
    keys.flatMap((key) => {
      const value = labelOf(own, key);
      return value === undefined ? [] : [{ key, operator, values: [value] }];
    });
  const more = [...added(matchKeys, 'In'), ...added(mismatchKeys, 'NotIn')];
  return { ...selector, matchExpressions: [...(selector.matchExpressions ?? []), ...more] };
}

/** Expressions match labels, and fields match only the node's name. An empty term matches no node. */
export function matchesNodeTerm(term: NodeSelectorTerm, name: string, labels: Labels): boolean {
  const { matchExpressions = [], matchFields = [] } = term;
  if (matchExpressions.length === 0 && matchFields.length === 0) return false;
  return (
    matchExpressions.every((requirement) => meets(requirement, labelOf(labels, requirement.key))) &&
    matchFields.every((requirement) => requirement.key === 'metadata.name' && meets(requirement, name))
  );
}

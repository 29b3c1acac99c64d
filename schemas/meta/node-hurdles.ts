/** Lists the taints and labels that keep a pod off a node, in the form that placement explanations use. Pure. */
import type { NodeTerm } from '../messages/auction.js';
import type { Hurdle } from '../messages/placement.js';
import { type LabeledNode, matchesTerm } from './node-terms.js';
import type { Taint, Toleration } from './object.js';
import { isTolerated } from './tolerations.js';

export function taintHurdles(taints: readonly Taint[], tolerations: readonly Toleration[]): Hurdle[] {
  const against = taints.filter((taint) => taint.effect !== 'PreferNoSchedule' && !isTolerated(taint, tolerations));
  return against.map(({ key, value, effect }) => ({
    kind: 'taint',
    what: `${key}${value ? `=${value}` : ''}:${effect}`,
  }));
}

interface NodeConstraints {
  readonly nodeSelector?: Readonly<Record<string, string>> | undefined;
  readonly requiredTerms?: readonly NodeTerm[] | undefined;
}

export function labelHurdles({ nodeSelector = {}, requiredTerms }: NodeConstraints, node: LabeledNode): Hurdle[] {
  const missing = Object.entries(nodeSelector).filter(([label, value]) => node.labels[label] !== value);
  const blockers: Hurdle[] = missing.map(([label, value]) => ({ kind: 'label', what: `${label}=${value}` }));
  if (requiredTerms && !requiredTerms.some((term) => matchesTerm(term, node)))
    blockers.push({ kind: 'label', what: termsText(requiredTerms) });
  return blockers;
}

/** Formats terms like `disk In [ssd], zone Exists`, joining alternatives with `or`. */
function termsText(terms: readonly NodeTerm[]): string {
  const texts = terms.map(({ matchExpressions = [], matchFields = [] }) =>
    [...matchExpressions, ...matchFields]
      .map(({ key, operator, values }) => `${key} ${operator}${values?.length ? ` [${values.join(' ')}]` : ''}`)
      .join(', '),
  );
  return texts.join(' or ');
}

/** The hurdle of every node other than the one that the pod is pinned to. */
export const pinnedToNodeHurdle = (node: string): Hurdle => ({ kind: 'label', what: `metadata.name In [${node}]` });

/** Whether the hurdle is that the pod is pinned to another node, so that no change to this node would help. */
export const isPinnedToOtherNode = ({ kind, what }: Hurdle): boolean =>
  kind === 'label' && /^metadata\.name In \[\S+\]$/.test(what);

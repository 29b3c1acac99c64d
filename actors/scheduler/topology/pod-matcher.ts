/** Compiles the selectors of affinity terms and spread constraints into pod predicates. */
import { compileSelector, type LabelPredicate, type Labels } from '../../../schemas/meta/label-selector.js';
import type { PodIdentity, PodTerm } from '../../../schemas/messages/auction.js';

/** Returns a namespace's labels, or undefined if the namespace is unknown. */
export type NamespaceLabels = (namespace: string) => Labels | undefined;
export type PodPredicate = (pod: PodIdentity) => boolean;
export type Selection = Pick<PodTerm, 'namespaces' | 'namespaceSelector' | 'labelSelector'>;

function namespacePredicate({ namespaces, namespaceSelector }: Selection, labelsOf: NamespaceLabels): LabelPredicateOf {
  const [only] = namespaces;
  if (!namespaceSelector && namespaces.length === 1) return (namespace) => namespace === only;
  const named = new Set(namespaces);
  const selected = compileSelector(namespaceSelector);
  return (namespace) => named.has(namespace) || selected(labelsOf(namespace) ?? {});
}

type LabelPredicateOf = (namespace: string) => boolean;

export function podPredicate(selection: Selection, labelsOf: NamespaceLabels): PodPredicate {
  const isPresent = namespacePredicate(selection, labelsOf);
  const isSelected: LabelPredicate = compileSelector(selection.labelSelector);
  return ({ namespace, labels }) => isPresent(namespace) && isSelected(labels);
}

/** Returns a predicate for the pods that match all selections. */
export function jointPredicate(selections: readonly Selection[], labelsOf: NamespaceLabels): PodPredicate {
  const predicates = selections.map((selection) => podPredicate(selection, labelsOf));
  const [first] = predicates;
  if (first && predicates.length === 1) return first;
  return (pod) => predicates.every((predicate) => predicate(pod));
}

/** Returns a cache key that is equal for identically written selections. */
export const selectionKey = (selections: readonly Selection[]): string =>
  JSON.stringify(
    selections.map(({ namespaces, namespaceSelector = null, labelSelector = null }) => [
      namespaces,
      namespaceSelector,
      labelSelector,
    ]),
  );

export const usesNamespaceLabels = (selections: readonly Selection[]): boolean =>
  selections.some(({ namespaceSelector }) => namespaceSelector !== undefined);

/** A view of complete PodDisruptionBudgets, which are few and small. */
import type { PodDisruptionBudget } from '../../../schemas/meta/object.js';
import type { ViewSpec } from '../../../runtime/views/view.js';
import { labelIndexKey } from '../label-index.js';

/** Every pod that the budget covers has this key in the index `label`. */
export function labelKeyOf({ metadata, spec }: PodDisruptionBudget): string {
  const [label, value] = Object.entries(spec?.selector?.matchLabels ?? {})[0] ?? [];
  return labelIndexKey(metadata.namespace ?? '', label, value);
}

/** Indexes: `namespace` and `label`. */
export const budgetsView: ViewSpec<PodDisruptionBudget> = {
  type: 'poddisruptionbudgets.policy',
  project: (object) => object as PodDisruptionBudget,
  indexes: { namespace: ({ metadata }) => [metadata.namespace ?? ''], label: (budget) => [labelKeyOf(budget)] },
};

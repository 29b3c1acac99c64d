/** A view of complete PodDisruptionBudgets, which are few and small. */
import type { PodDisruptionBudget } from '../../../schemas/meta/object.js';
import type { ViewSpec } from '../../../runtime/views/view.js';

/** Index: `namespace`. */
export const budgetsView: ViewSpec<PodDisruptionBudget> = {
  type: 'poddisruptionbudgets.policy',
  project: (object) => object as PodDisruptionBudget,
  indexes: { namespace: ({ metadata }) => [metadata.namespace ?? ''] },
};

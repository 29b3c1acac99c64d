/** A view of complete CustomResourceDefinitions, indexed by group. */
import type { ViewSpec } from '../../../runtime/views/view.js';
import type { CustomResourceDefinition } from '../../../schemas/custom/definition.js';
import { customResourceDefinition } from '../../../schemas/custom/custom-resource-definition.js';

export const definitionsView: ViewSpec<CustomResourceDefinition> = {
  type: customResourceDefinition.type,
  project: (object) => object as CustomResourceDefinition,
  indexes: { group: ({ spec }) => [spec.group] },
};

/** v1 Binding: a request to assign a pod to a node. Never stored. */
import type { IBinding } from '../../api/core-v1.js';
import { CREATE_ONLY, defineKind, NAME_COLUMN } from '../define-kind.js';
import type { InputObject } from '../input.js';

export const binding = defineKind<InputObject<IBinding>>({
  group: '',
  version: 'v1',
  kind: 'Binding',
  plural: 'bindings',
  stored: false,
  verbs: CREATE_ONLY,
  schema: 'io.k8s.api.core.v1.Binding',
  validate: () => [],
  columns: [NAME_COLUMN],
  cells: (object) => [object.metadata?.name ?? ''],
});

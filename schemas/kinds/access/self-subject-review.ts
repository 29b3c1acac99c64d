/** authentication.k8s.io/v1 SelfSubjectReview: returns the caller's user name and groups. Never stored. */
import type { ISelfSubjectReview } from '../../api/authentication-v1.js';
import { CREATE_ONLY, defineKind, NAME_COLUMN } from '../define-kind.js';
import type { InputObject } from '../input.js';

export const selfSubjectReview = defineKind<InputObject<ISelfSubjectReview>>({
  group: 'authentication.k8s.io',
  version: 'v1',
  kind: 'SelfSubjectReview',
  plural: 'selfsubjectreviews',
  namespaced: false,
  stored: false,
  verbs: CREATE_ONLY,
  schema: 'io.k8s.api.authentication.v1.SelfSubjectReview',
  validate: () => [],
  columns: [NAME_COLUMN],
  cells: (object) => [object.metadata?.name ?? ''],
});

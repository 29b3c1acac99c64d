/** authentication.k8s.io/v1 TokenReview: lets other servers authenticate a token that they received. Never stored. */
import type { ITokenReview } from '../../api/authentication-v1.js';
import { CREATE_ONLY, defineKind, NAME_COLUMN } from '../define-kind.js';
import type { InputObject } from '../input.js';

export const tokenReview = defineKind<InputObject<ITokenReview>>({
  group: 'authentication.k8s.io',
  version: 'v1',
  kind: 'TokenReview',
  plural: 'tokenreviews',
  namespaced: false,
  stored: false,
  verbs: CREATE_ONLY,
  schema: 'io.k8s.api.authentication.v1.TokenReview',
  validate: () => [],
  columns: [NAME_COLUMN],
  cells: (object) => [object.metadata?.name ?? ''],
});

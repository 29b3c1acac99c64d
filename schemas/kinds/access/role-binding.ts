/** rbac.authorization.k8s.io/v1 RoleBinding and ClusterRoleBinding. */
import type { IRoleBinding, ISubject } from '../../api/rbac-v1.js';
import type { FieldError } from '../../errors.js';
import { IMMUTABLE, invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain, pathSegment } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, wideColumn } from '../define-kind.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { Path } from '../pod/pod-path.js';
import { RBAC_GROUP } from './role.js';

type RoleBinding = Omit<IRoleBinding, 'metadata'> & KubeObject;

const ROLE_REF = Path.of('roleRef');
const SUBJECTS = Path.of('subjects');
const SUBJECT_KINDS: readonly string[] = ['ServiceAccount', 'User', 'Group'];

function applyDefaults(binding: RoleBinding): void {
  binding.roleRef ??= {} as RoleBinding['roleRef'];
  binding.roleRef.apiGroup ||= RBAC_GROUP;
  for (const subject of binding.subjects ?? []) {
    if (subject.kind === 'User' || subject.kind === 'Group') subject.apiGroup ||= RBAC_GROUP;
  }
}

function checkRoleRef(errors: Errors, roleRef: Partial<RoleBinding['roleRef']>, kinds: readonly string[]): void {
  const { apiGroup = '', kind = '', name = '' } = roleRef;
  if (apiGroup !== RBAC_GROUP) errors.push(notSupported(ROLE_REF.child('apiGroup'), apiGroup, [RBAC_GROUP]));
  if (!kinds.includes(kind)) errors.push(notSupported(ROLE_REF.child('kind'), kind, kinds));
  if (!name) errors.push(required(ROLE_REF.child('name')));
  else pushInvalid(errors, ROLE_REF.child('name'), name, pathSegment(name));
}

function checkAccount(errors: Errors, path: Path, subject: Partial<ISubject>, isNamespaced: boolean): void {
  const { name = '', apiGroup = '', namespace = '' } = subject;
  if (name) pushInvalid(errors, path.child('name'), name, dns1123Subdomain(name));
  if (apiGroup) errors.push(notSupported(path.child('apiGroup'), apiGroup, ['']));
  if (!isNamespaced && !namespace) errors.push(required(path.child('namespace')));
}

function checkSubject(errors: Errors, path: Path, subject: Partial<ISubject>, isNamespaced: boolean): void {
  const { kind = '', name, apiGroup = '' } = subject;
  if (!name) errors.push(required(path.child('name')));
  if (!SUBJECT_KINDS.includes(kind)) errors.push(notSupported(path.child('kind'), kind, SUBJECT_KINDS));
  else if (kind === 'ServiceAccount') checkAccount(errors, path, subject, isNamespaced);
  else if (apiGroup !== RBAC_GROUP) errors.push(notSupported(path.child('apiGroup'), apiGroup, [RBAC_GROUP]));
}

function validateBinding(binding: RoleBinding, namespaced: boolean): FieldError[] {
  const errors = validateObjectMeta(binding.metadata, { namespaced, nameRule: pathSegment });
  checkRoleRef(errors, binding.roleRef, namespaced ? ['Role', 'ClusterRole'] : ['ClusterRole']);
  binding.subjects?.forEach((subject, i) => {
    checkSubject(errors, SUBJECTS.index(i), subject, namespaced);
  });
  return errors;
}

function validateUpdate({ roleRef: next }: RoleBinding, { roleRef: previous }: RoleBinding): FieldError[] {
  if (next.apiGroup === previous.apiGroup && next.kind === previous.kind && next.name === previous.name) return [];
  // Kubernetes prints this value with its internal field names.
  const shown = { APIGroup: next.apiGroup, Kind: next.kind ?? '', Name: next.name ?? '' };
  return [invalid(ROLE_REF, shown, IMMUTABLE)];
}

function namesOf(subjects: readonly ISubject[] | undefined, wanted: string): string {
  const some = (subjects ?? []).filter(({ kind }) => kind === wanted);
  return some
    .map(({ name, namespace = '' }) => (wanted === 'ServiceAccount' ? `${namespace}/${name}` : name))
    .join(', ');
}

const defineBinding = (namespaced: boolean) =>
  ({
    group: RBAC_GROUP,
    version: 'v1',
    namespaced,
    createOnUpdate: true,
    applyDefaults,
    validate: (binding: RoleBinding) => validateBinding(binding, namespaced),
    validateUpdate,
    columns: [
      NAME_COLUMN,
      column('Role', 'The role granted to the subjects.'),
      AGE_COLUMN,
      wideColumn('Users', 'Users that are granted the role.'),
      wideColumn('Groups', 'Groups that are granted the role.'),
      wideColumn('ServiceAccounts', 'Service accounts that are granted the role.'),
    ],
    cells: (binding: RoleBinding, nowMs: number) => [
      binding.metadata.name,
      `${binding.roleRef?.kind}/${binding.roleRef?.name}`,
      ageCell(binding, nowMs),
      ...['User', 'Group', 'ServiceAccount'].map((kind) => namesOf(binding.subjects, kind)),
    ],
  }) as const;

export const roleBinding = defineKind<RoleBinding>({
  ...defineBinding(true),
  kind: 'RoleBinding',
  plural: 'rolebindings',
  schema: 'io.k8s.api.rbac.v1.RoleBinding',
});

export const clusterRoleBinding = defineKind<RoleBinding>({
  ...defineBinding(false),
  kind: 'ClusterRoleBinding',
  plural: 'clusterrolebindings',
  schema: 'io.k8s.api.rbac.v1.ClusterRoleBinding',
});

/** storagemigration.k8s.io/v1 StorageVersionMigration: a request to write all objects of a resource again. */
import type { IStorageVersionMigration } from '../../api/storagemigration-v1.js';
import type { FieldError } from '../../errors.js';
import { validateConditions } from '../../meta/condition-validation.js';
import { conditionOf } from '../../meta/conditions.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { IMMUTABLE, invalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1035Label, dns1123Subdomain } from '../../meta/names.js';
import { column, defineKind, keepMetadata, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import type { DefaultedObject } from '../input.js';
import { SPEC } from '../pod/pod-path.js';
import { STATUS_SUBRESOURCE_RULES } from '../status-subresource-rules.js';

export type StorageVersionMigration = DefaultedObject<IStorageVersionMigration>;
type State = 'Running' | 'Succeeded' | 'Failed';

const RULES = { namespaced: false, nameRule: dns1123Subdomain };
const STATES: readonly string[] = ['Running', 'Succeeded', 'Failed'] satisfies State[];
const RESOURCE = SPEC.child('resource');

export const isInState = ({ status }: StorageVersionMigration, state: State): boolean =>
  conditionOf(status?.conditions, state)?.status === 'True';

/** The type to migrate: `secrets`, `deployments.apps`. */
export const migratedTypeOf = ({ spec }: StorageVersionMigration): string =>
  [spec.resource?.resource ?? '', spec.resource?.group].filter(Boolean).join('.');

function validate({ metadata, spec }: StorageVersionMigration): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const { group, resource } = spec.resource ?? {};
  const check = (field: string, value: string, messages: readonly string[]) => {
    if (messages.length > 0) errors.push(invalid(RESOURCE.child(field), value, messages.join(',')));
  };
  if (resource) check('resource', resource, dns1035Label(resource));
  else errors.push(required(RESOURCE.child('resource'), 'resource is required to be set'));
  if (group) check('group', group, dns1123Subdomain(group));
  return errors;
}

function validateStatusUpdate(next: StorageVersionMigration, previous: StorageVersionMigration): FieldError[] {
  const { conditions, resourceVersion = '' } = next.status ?? {};
  const errors = validateConditions(conditions, 'status.conditions');
  const refuseVersion = (reason: string) => errors.push(invalid('status.resourceVersion', resourceVersion, reason));
  if (!/^([1-9]\d*)?$/.test(resourceVersion)) refuseVersion(`resource version is not well formed: ${resourceVersion}`);
  if (resourceVersion !== (previous.status?.resourceVersion || resourceVersion)) refuseVersion(IMMUTABLE);
  const refuse = (reason: string) => errors.push(invalid('status.conditions', conditions, reason));
  const isUndone = (state: State) => isInState(previous, state) && !isInState(next, state);
  if (isInState(next, 'Succeeded') && isInState(next, 'Failed'))
    refuse('Both success and failed conditions cannot be true at the same time');
  if (isUndone('Succeeded')) refuse('Success condition cannot be set to false once it is true');
  if (isUndone('Failed')) refuse('Failed condition cannot be set to false once it is true');
  return errors;
}

export const storageVersionMigration = defineKind<StorageVersionMigration>({
  group: 'storagemigration.k8s.io',
  version: 'v1',
  kind: 'StorageVersionMigration',
  plural: 'storageversionmigrations',
  namespaced: false,
  subresources: [{ name: 'status', kind: 'StorageVersionMigration', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.storagemigration.v1.StorageVersionMigration',
  sinceMinor: 37,
  requiresResourceVersionOnUpdate: true,
  applyDefaults(object) {
    object.spec ??= {};
  },
  prepareForCreate(object) {
    object.status = {};
  },
  prepareForUpdate: STATUS_SUBRESOURCE_RULES.prepareForUpdate,
  prepareForStatusUpdate(next, previous) {
    next.spec = previous.spec;
    keepMetadata(next, previous);
  },
  validate,
  validateUpdate: ({ spec }, previous) => (deepEqual(spec, previous.spec) ? [] : [invalid(SPEC, spec, IMMUTABLE)]),
  validateStatusUpdate,
  columns: [
    NAME_COLUMN,
    column('Resource', 'The resource whose objects are written again.'),
    column('Status', 'Running, Succeeded, Failed or Unknown.'),
  ],
  cells: (object) => [
    object.metadata.name,
    migratedTypeOf(object),
    object.status?.conditions?.findLast(({ type = '', status }) => status === 'True' && STATES.includes(type))?.type ??
      'Unknown',
  ],
});

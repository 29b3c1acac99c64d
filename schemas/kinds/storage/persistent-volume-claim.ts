/** v1 PersistentVolumeClaim. */
import type { IPersistentVolumeClaim } from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { DefaultedObject, InputObject } from '../input.js';
import { shortAccessModes } from '../pod/access-modes.js';
import { withSources } from './claim-sources.js';
import {
  checkClaimSpec,
  claimSpecWarnings,
  defaultClaimSpec,
  STORAGE_CLASS_ANNOTATION,
  storageClassOf,
} from '../pod/claim-spec.js';
import { validateClaimStatus } from './claim-status.js';
import { validateClaimChange } from './claim-update.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS, wideColumn } from '../define-kind.js';
import { SPEC } from '../pod/pod-path.js';
import { canonicalizeResources } from '../pod/pod-resource-defaults.js';
import { STATUS_SUBRESOURCE_RULES } from '../status-subresource-rules.js';
import { withObjectErrorsFirst } from '../update-order.js';

type PersistentVolumeClaimInput = DefaultedObject<IPersistentVolumeClaim>;

const RULES = { namespaced: true, nameRule: dns1123Subdomain };

function applyDefaults(object: InputObject<IPersistentVolumeClaim>): void {
  object.spec ??= {};
  defaultClaimSpec(object.spec);
  const status = (object.status ??= {});
  status.phase ||= 'Pending';
  for (const list of [status.capacity, status.allocatedResources]) if (list) canonicalizeResources({ limits: list });
}

function validate({ metadata, spec }: PersistentVolumeClaimInput): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  checkClaimSpec(errors, SPEC, spec);
  return errors;
}

function warningsOf({ metadata, spec }: PersistentVolumeClaimInput): string[] {
  const warnings = claimSpecWarnings(SPEC, spec);
  if (metadata.annotations?.[STORAGE_CLASS_ANNOTATION] === undefined) return warnings;
  const text = 'deprecated since v1.8; use "storageClassName" attribute instead';
  return [`metadata.annotations[${STORAGE_CLASS_ANNOTATION}]: ${text}`, ...warnings];
}

export const persistentVolumeClaim = defineKind<PersistentVolumeClaimInput>({
  group: '',
  version: 'v1',
  kind: 'PersistentVolumeClaim',
  plural: 'persistentvolumeclaims',
  shortNames: ['pvc'],
  subresources: [{ name: 'status', kind: 'PersistentVolumeClaim', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.core.v1.PersistentVolumeClaim',
  applyDefaults,
  prepareForCreate(object) {
    object.status = { phase: 'Pending' };
    if (object.spec) object.spec = withSources(object.spec);
  },
  prepareForUpdate(next, previous) {
    STATUS_SUBRESOURCE_RULES.prepareForUpdate(next, previous);
    if (next.spec) next.spec = withSources(next.spec, previous.spec);
  },
  prepareForStatusUpdate: STATUS_SUBRESOURCE_RULES.prepareForStatusUpdate,
  validate,
  validateUpdate: withObjectErrorsFirst(validate, validateClaimChange),
  validateStatusUpdate: validateClaimStatus,
  warningsOf,
  columns: [
    NAME_COLUMN,
    column('Status', 'Whether the claim is bound to a volume.'),
    column('Volume', 'The volume that is bound to the claim.'),
    column('Capacity', 'The capacity of the volume.'),
    column('Access Modes', 'How the volume may be mounted.'),
    column('StorageClass', 'The class of the claim.'),
    column('VolumeAttributesClass', 'The VolumeAttributesClass of the claim.'),
    AGE_COLUMN,
    wideColumn('VolumeMode', 'Whether the volume is a file system or a block device.'),
  ],
  cells: ({ metadata, spec, status = {} }, nowMs) => [
    metadata.name,
    metadata.deletionTimestamp ? 'Terminating' : (status.phase ?? ''),
    spec.volumeName ?? '',
    spec.volumeName ? (status.capacity?.storage ?? '0') : '',
    spec.volumeName ? shortAccessModes(status.accessModes) : '',
    storageClassOf({ metadata, spec }),
    spec.volumeAttributesClassName ?? '<unset>',
    ageCell({ metadata }, nowMs),
    spec.volumeMode ?? '<unset>',
  ],
});

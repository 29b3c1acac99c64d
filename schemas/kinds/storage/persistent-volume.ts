/** v1 PersistentVolume. */
import type {
  IPersistentVolume,
  IPersistentVolumeSpec,
  IPersistentVolumeStatus,
  IVolumeNodeAffinity,
} from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { forbidden, IMMUTABLE, invalid } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { formatTime } from '../../meta/time.js';
import type { DefaultedObject, Input, InputObject } from '../input.js';
import { shortAccessModes } from '../pod/access-modes.js';
import { storageClassOf } from '../pod/claim-spec.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS, wideColumn } from '../define-kind.js';
import type { RuleContext } from '../kind.js';
import { stableNodeLabel } from '../pod/node-label-warnings.js';
import { sourceOf } from './persistent-volume-sources.js';
import { checkVolumeSpec } from './persistent-volume-spec.js';
import { MOUNT_OPTIONS, persistentVolumeWarnings } from './persistent-volume-warnings.js';
import { differencesOf } from '../pod/pod-differences.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { METADATA, SPEC } from '../pod/pod-path.js';
import { canonicalizeResources } from '../pod/pod-resource-defaults.js';
import { defaultVolumeSource } from '../pod/pod-volume-defaults.js';
import { STATUS_SUBRESOURCE_RULES } from '../status-subresource-rules.js';
import { withObjectErrorsFirst } from '../update-order.js';
import { DIRECTORY_PROVISIONER, LAST_TRANSFER } from './directory-volumes.js';
import { PROVISIONED_BY } from './volume-annotations.js';

type PersistentVolumeInput = DefaultedObject<IPersistentVolume>;

const RULES = { namespaced: false, nameRule: dns1123Subdomain };
/** The source types that support mount options. */
const MOUNTED = [
  'gcePersistentDisk',
  'awsElasticBlockStore',
  'glusterfs',
  'nfs',
  'rbd',
  'quobyte',
  'iscsi',
  'cinder',
  'cephfs',
  'azureFile',
  'vsphereVolume',
  'azureDisk',
  'photonPersistentDisk',
] as const;

function applyDefaults(object: InputObject<IPersistentVolume>): void {
  const spec = (object.spec ??= {});
  object.status ??= {};
  object.status.phase ||= 'Pending';
  spec.persistentVolumeReclaimPolicy ||= 'Retain';
  spec.volumeMode ??= 'Filesystem';
  if (spec.capacity) canonicalizeResources({ limits: spec.capacity });
  defaultVolumeSource(spec);
}

function validate({ metadata, spec }: PersistentVolumeInput): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  checkVolumeSpec(errors, SPEC, spec, metadata.name ?? '');
  if (metadata.annotations?.[MOUNT_OPTIONS] !== undefined && !MOUNTED.some((field) => spec[field])) {
    const at = METADATA.child('annotations').child(MOUNT_OPTIONS);
    errors.push(forbidden(at, 'may not specify mount options for this volume type'));
  }
  return errors;
}

/** `controllerExpandSecretRef` may be added later. */
function withoutNewExpandSecret(
  next: Input<IPersistentVolumeSpec>,
  previous: Input<IPersistentVolumeSpec>,
): Input<IPersistentVolumeSpec> {
  const isNew = previous.csi && !previous.csi.controllerExpandSecretRef && next.csi?.controllerExpandSecretRef;
  return isNew ? { ...next, csi: { ...next.csi, controllerExpandSecretRef: undefined } } : next;
}

/** Returns the previous affinity with beta labels replaced by their stable names, where the new affinity uses those. */
function movedAffinity(
  next: Input<IVolumeNodeAffinity> | undefined,
  previous: Input<IVolumeNodeAffinity>,
): Input<IVolumeNodeAffinity> {
  const terms = previous.required?.nodeSelectorTerms?.map((term, i) => {
    const now = next?.required?.nodeSelectorTerms?.[i]?.matchExpressions;
    const matchExpressions = term.matchExpressions?.map((expression, k) =>
      stableNodeLabel(expression.key ?? '') === now?.[k]?.key ? { ...expression, key: now?.[k]?.key } : expression,
    );
    return { ...term, matchExpressions };
  });
  return { ...previous, required: { ...previous.required, nodeSelectorTerms: terms } };
}

/** A VolumeTransfer may give a built-in volume another node and path. */
function withNewLocation(
  { metadata, spec }: PersistentVolumeInput,
  previous: PersistentVolumeInput,
): Input<IPersistentVolumeSpec> {
  const before = previous.metadata.annotations ?? {};
  const transfer = metadata.annotations?.[LAST_TRANSFER];
  const isMoved = before[PROVISIONED_BY] === DIRECTORY_PROVISIONER && transfer && transfer !== before[LAST_TRANSFER];
  return isMoved ? { ...previous.spec, local: spec.local, nodeAffinity: spec.nodeAffinity } : previous.spec;
}

function validateChange(volume: PersistentVolumeInput, stored: PersistentVolumeInput): FieldError[] {
  const [next, previous] = [volume.spec, withNewLocation(volume, stored)];
  const errors: Errors = [];
  const [now, before] = [sourceOf(withoutNewExpandSecret(next, previous)), sourceOf(previous)];
  if (!deepEqual(now, before)) {
    const differences = differencesOf('core.PersistentVolumeSource', before, now);
    const reason = `spec.persistentvolumesource is immutable after creation\n${differences}`;
    errors.push(forbidden(SPEC.child('persistentvolumesource'), reason));
  }
  if (next.volumeMode !== previous.volumeMode) errors.push(invalid('volumeMode', next.volumeMode, IMMUTABLE));
  const [affinity, affinityBefore] = [next.nodeAffinity, previous.nodeAffinity];
  if (affinityBefore && !deepEqual(affinity, movedAffinity(affinity, affinityBefore))) {
    errors.push(invalid('nodeAffinity', affinity, `${IMMUTABLE}, except for updating from beta label to GA`));
  }
  if (previous.volumeAttributesClassName !== undefined && next.volumeAttributesClassName === undefined) {
    const at = SPEC.child('volumeAttributesClassName');
    errors.push(forbidden(at, 'update from non-nil value to nil is forbidden'));
  }
  return errors;
}

/** Sets lastPhaseTransitionTime to now if the phase changed and the client did not update the time. */
function withTransitionTime(
  status: Input<IPersistentVolumeStatus> = {},
  previous: Input<IPersistentVolumeStatus> = {},
  nowMs: number,
): Input<IPersistentVolumeStatus> {
  const { lastPhaseTransitionTime: before } = previous;
  const transitionTime = status.lastPhaseTransitionTime ?? before;
  const isChanged = status.phase !== previous.phase && transitionTime === before;
  return { ...status, lastPhaseTransitionTime: isChanged ? formatTime(nowMs) : transitionTime };
}

export const persistentVolume = defineKind<PersistentVolumeInput>({
  group: '',
  version: 'v1',
  kind: 'PersistentVolume',
  plural: 'persistentvolumes',
  shortNames: ['pv'],
  namespaced: false,
  subresources: [{ name: 'status', kind: 'PersistentVolume', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.core.v1.PersistentVolume',
  applyDefaults,
  prepareForCreate(object, { nowMs }) {
    object.status = { phase: 'Pending', lastPhaseTransitionTime: formatTime(nowMs) };
  },
  prepareForUpdate: STATUS_SUBRESOURCE_RULES.prepareForUpdate,
  prepareForStatusUpdate(next, previous, { nowMs }: RuleContext) {
    STATUS_SUBRESOURCE_RULES.prepareForStatusUpdate(next, previous);
    next.status = withTransitionTime(next.status, previous.status, nowMs);
  },
  validate,
  validateUpdate: withObjectErrorsFirst(validate, validateChange),
  warningsOf: persistentVolumeWarnings,
  columns: [
    NAME_COLUMN,
    column('Capacity', 'The capacity of the volume.'),
    column('Access Modes', 'How the volume may be mounted.'),
    column('Reclaim Policy', 'What happens to the volume when its claim is deleted.'),
    column('Status', 'Whether the volume is bound.'),
    column('Claim', 'The claim that is bound to the volume.'),
    column('StorageClass', 'The class of the volume.'),
    column('VolumeAttributesClass', 'The VolumeAttributesClass of the volume.'),
    column('Reason', 'The reason for the status of the volume.'),
    AGE_COLUMN,
    wideColumn('VolumeMode', 'Whether the volume is a file system or a block device.'),
  ],
  cells: ({ metadata, spec, status = {} }, nowMs) => [
    metadata.name,
    spec.capacity?.storage ?? '0',
    shortAccessModes(spec.accessModes),
    spec.persistentVolumeReclaimPolicy ?? '',
    metadata.deletionTimestamp ? 'Terminating' : (status.phase ?? ''),
    spec.claimRef ? `${spec.claimRef.namespace ?? ''}/${spec.claimRef.name ?? ''}` : '',
    storageClassOf({ metadata, spec }),
    spec.volumeAttributesClassName ?? '<unset>',
    status.reason ?? '',
    ageCell({ metadata }, nowMs),
    spec.volumeMode ?? '<unset>',
  ],
});

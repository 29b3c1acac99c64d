/** Validation of a PersistentVolumeSpec, in a PersistentVolume or inline in a VolumeAttachment. */
import type { IPersistentVolumeSpec, IVolumeNodeAffinity } from '../../api/core-v1.js';
import { forbidden, invalid, notSupported, required } from '../../meta/field-errors.js';
import { canonicalQuantity, milliOf } from '../../meta/quantity.js';
import type { Input } from '../input.js';
import { checkAccessModes } from '../pod/access-modes.js';
import { checkClassName, VOLUME_MODES } from '../pod/claim-spec.js';
import { checkVolumeSource, sourceOf } from './persistent-volume-sources.js';
import { type Errors, NOT_POSITIVE } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';
import type { ResourceList } from '../pod/pod-resource-defaults.js';
import { checkNodeSelector } from '../pod/pod-scheduling.js';

const RECLAIM_POLICIES: readonly string[] = ['Delete', 'Recycle', 'Retain'];

function checkModes(errors: Errors, path: Path, modes: readonly string[] = []): void {
  if (modes.length === 0) errors.push(required(path));
  checkAccessModes(errors, path, modes);
}

function checkCapacity(errors: Errors, path: Path, capacity: ResourceList = {}): void {
  const names = Object.keys(capacity);
  if (names.length === 0) errors.push(required(path));
  if (capacity['storage'] === undefined || names.length > 1) errors.push(notSupported(path, capacity, ['storage']));
  for (const name of names) {
    const quantity = capacity[name]!;
    const milli = milliOf(quantity);
    if (milli < 0) errors.push(invalid(path.key(name), Math.ceil(milli / 1000), 'must be a valid resource quantity'));
    if (milli <= 0) errors.push(invalid(path.key(name), canonicalQuantity(quantity), NOT_POSITIVE));
  }
}

function checkAffinity(errors: Errors, path: Path, { required: selector }: Input<IVolumeNodeAffinity>): void {
  const at = path.child('required');
  if (selector) checkNodeSelector(errors, at, selector);
  else errors.push(required(at, 'must specify required node constraints'));
}

/** The rules that depend on the volume's source type. */
function checkTyped(errors: Errors, path: Path, spec: Input<IPersistentVolumeSpec>, name: string): void {
  const { local, hostPath, nodeAffinity, persistentVolumeReclaimPolicy: policy } = spec;
  checkVolumeSource(errors, path, spec, name);
  const isLocal = local && Object.keys(sourceOf(spec))[0] === 'local';
  if (isLocal && !nodeAffinity)
    errors.push(required(path.child('nodeAffinity'), 'Local volume requires node affinity'));
  if (hostPath && /^\/[/.]*$/.test(hostPath.path ?? '') && policy === 'Recycle') {
    const reason = "may not be 'recycle' for a hostPath mount of '/'";
    errors.push(forbidden(path.child('persistentVolumeReclaimPolicy'), reason));
  }
}

function checkAttributesClass(
  errors: Errors,
  path: Path,
  { volumeAttributesClassName: name, csi }: Input<IPersistentVolumeSpec>,
): void {
  if (name === undefined) return;
  const at = path.child('volumeAttributesClassName');
  if (name === '') errors.push(required(at, 'an empty string is disallowed'));
  else checkClassName(errors, path, 'volumeAttributesClassName', name);
  if (!csi) errors.push(required(path.child('csi'), 'has to be specified when using volumeAttributesClassName'));
}

/** `name` is the volume's name. */
export function checkVolumeSpec(errors: Errors, path: Path, spec: Input<IPersistentVolumeSpec>, name: string): void {
  const { persistentVolumeReclaimPolicy: policy, nodeAffinity, volumeMode } = spec;
  checkModes(errors, path.child('accessModes'), spec.accessModes);
  checkCapacity(errors, path.child('capacity'), spec.capacity);
  if (policy && !RECLAIM_POLICIES.includes(policy)) {
    errors.push(notSupported(path.child('persistentVolumeReclaimPolicy'), policy, RECLAIM_POLICIES));
  }
  if (nodeAffinity) checkAffinity(errors, path.child('nodeAffinity'), nodeAffinity);
  checkTyped(errors, path, spec, name);
  checkClassName(errors, path, 'storageClassName', spec.storageClassName);
  if (volumeMode !== undefined && !VOLUME_MODES.includes(volumeMode)) {
    errors.push(notSupported(path.child('volumeMode'), volumeMode, VOLUME_MODES));
  }
  checkAttributesClass(errors, path, spec);
}

/** Validates the inline spec of a pod's in-tree volume that was migrated to a CSI driver. */
export function checkInlineVolumeSpec(errors: Errors, path: Path, spec: Input<IPersistentVolumeSpec>): void {
  const context = 'in the context of inline volumes';
  const refuse = (field: string) => errors.push(forbidden(path.child(field), `may not be specified ${context}`));
  const { persistentVolumeReclaimPolicy: policy, volumeMode } = spec;
  if (spec.claimRef) refuse('claimRef');
  if (Object.keys(spec.capacity ?? {}).length > 0) refuse('capacity');
  if (!spec.csi) errors.push(required(path.child('csi'), `has to be specified ${context}`));
  checkModes(errors, path.child('accessModes'), spec.accessModes);
  if (policy && policy !== 'Retain') {
    errors.push(forbidden(path.child('persistentVolumeReclaimPolicy'), `may only be Retain ${context}`));
  }
  if (spec.nodeAffinity) refuse('nodeAffinity');
  checkTyped(errors, path, spec, '');
  if (spec.storageClassName) refuse('storageClassName');
  if (volumeMode !== undefined && volumeMode !== 'Filesystem') {
    errors.push(forbidden(path.child('volumeMode'), `may not specify volumeMode other than Filesystem ${context}`));
  }
}

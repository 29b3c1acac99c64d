/**
 * Defaults and validation of a PersistentVolumeClaimSpec: in a claim, a StatefulSet's claim template, or a pod's
 * ephemeral volume.
 */
import type { IPersistentVolumeClaimSpec, ITypedObjectReference } from '../../api/core-v1.js';
import { invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { validateLabelSelector } from '../../meta/label-selector.js';
import { dns1123Label, dns1123Subdomain } from '../../meta/names.js';
import type { PersistentVolumeClaim } from '../../meta/object.js';
import { canonicalQuantity, milliOf, findQuantityError } from '../../meta/quantity.js';
import type { HasMetadata, Input } from '../input.js';
import { checkAccessModes } from './access-modes.js';
import { checkRequired, type Errors, NOT_POSITIVE } from './pod-field-rules.js';
import type { Path } from './pod-path.js';
import { canonicalizeResources } from './pod-resource-defaults.js';

/** The volume modes of claims and volumes. */
export const VOLUME_MODES: readonly string[] = ['Block', 'Filesystem'];

/** The annotation that predates `spec.storageClassName`. */
export const STORAGE_CLASS_ANNOTATION = 'volume.beta.kubernetes.io/storage-class';

/** The name of the storage class of a volume or a claim; '' if it has none. */
export const storageClassOf = ({ metadata, spec }: HasMetadata & { spec?: { storageClassName?: string } }): string =>
  metadata.annotations?.[STORAGE_CLASS_ANNOTATION] ?? spec?.storageClassName ?? '';

/** Whether the claim specifies a class. That includes "", which requests a volume without a class. */
export const namesClass = ({ metadata, spec }: PersistentVolumeClaim): boolean =>
  spec.storageClassName !== undefined || metadata.annotations?.[STORAGE_CLASS_ANNOTATION] !== undefined;

export function defaultClaimSpec(spec: Input<IPersistentVolumeClaimSpec>): void {
  spec.volumeMode ??= 'Filesystem';
  if (spec.resources) canonicalizeResources(spec.resources);
}

function checkSize(errors: Errors, path: Path, size: string | number | undefined): void {
  if (size === undefined) errors.push(required(path));
  else if (findQuantityError(size) || milliOf(size) <= 0) {
    errors.push(invalid(path, canonicalQuantity(size) ?? size, NOT_POSITIVE));
  }
}

/** Validates the name of a StorageClass or VolumeAttributesClass, which may be absent or empty. */
export function checkClassName(errors: Errors, path: Path, field: string, name: string | undefined): void {
  if (name) pushInvalid(errors, path.child(field), name, dns1123Subdomain(name));
}

function checkSource(
  errors: Errors,
  path: Path,
  { name, kind, apiGroup, namespace }: Input<ITypedObjectReference>,
): void {
  checkRequired(errors, path, 'name', name);
  checkRequired(errors, path, 'kind', kind);
  if (apiGroup) pushInvalid(errors, path.child('apiGroup'), apiGroup, dns1123Subdomain(apiGroup));
  else if (kind !== 'PersistentVolumeClaim') {
    errors.push(invalid(path, kind ?? '', "must be 'PersistentVolumeClaim' when referencing the default apiGroup"));
  }
  if (namespace) pushInvalid(errors, path.child('namespace'), namespace, dns1123Label(namespace));
}

/** `dataSource` and `dataSourceRef` must match. Only the latter can refer to another namespace. */
function checkSources(
  errors: Errors,
  path: Path,
  { dataSource, dataSourceRef }: Input<IPersistentVolumeClaimSpec>,
): void {
  if (dataSource) checkSource(errors, path.child('dataSource'), dataSource);
  if (!dataSourceRef) return;
  checkSource(errors, path.child('dataSourceRef'), dataSourceRef);
  if (!dataSource) return;
  const { namespace } = dataSourceRef;
  const isSame =
    dataSource.apiGroup === dataSourceRef.apiGroup &&
    (dataSource.kind ?? '') === (dataSourceRef.kind ?? '') &&
    (dataSource.name ?? '') === (dataSourceRef.name ?? '');
  const shown = {}; // Kubernetes intends to print the source, but prints a value without exported fields.
  if (namespace) errors.push(invalid(path, shown, 'may not be specified when dataSourceRef.namespace is specified'));
  else if (!isSame) errors.push(invalid(path, shown, 'must match dataSourceRef'));
}

export function checkClaimSpec(errors: Errors, path: Path, spec: Input<IPersistentVolumeClaimSpec>): void {
  const { accessModes = [], selector, resources, volumeMode } = spec;
  const modesAt = path.child('accessModes');
  if (accessModes.length === 0) errors.push(required(modesAt, 'at least 1 access mode is required'));
  if (selector) errors.push(...validateLabelSelector(selector, String(path.child('selector'))));
  checkAccessModes(errors, modesAt, accessModes);
  checkSize(errors, path.child('resources').key('storage'), resources?.requests?.storage);
  checkClassName(errors, path, 'storageClassName', spec.storageClassName);
  if (volumeMode !== undefined && !VOLUME_MODES.includes(volumeMode)) {
    errors.push(notSupported(path.child('volumeMode'), volumeMode, VOLUME_MODES));
  }
  checkSources(errors, path, spec);
  checkClassName(errors, path, 'volumeAttributesClassName', spec.volumeAttributesClassName);
}

/** Warns about sizes with fractional bytes. */
export function claimSpecWarnings(path: Path, { resources = {} }: Input<IPersistentVolumeClaimSpec>): string[] {
  const warnings: string[] = [];
  for (const which of ['requests', 'limits'] as const) {
    const size = resources[which]?.storage;
    if (size === undefined || findQuantityError(size) || milliOf(size) % 1000 === 0) continue;
    const at = path.child('resources').child(which).key('storage');
    warnings.push(`${at}: fractional byte value ${JSON.stringify(String(size))} is invalid, must be an integer`);
  }
  return warnings;
}

/**
 * Validation of PersistentVolumeClaim updates. The volume name can be set once, and a bound claim can change its size
 * and attributes class.
 */
import type { IPersistentVolumeClaimSpec } from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { forbidden, IMMUTABLE, invalid } from '../../meta/field-errors.js';
import { compareQuantities } from '../../meta/quantity.js';
import type { ClaimInput, Input } from '../input.js';
import { STORAGE_CLASS_ANNOTATION } from '../pod/claim-spec.js';
import { differencesOf } from '../pod/pod-differences.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { METADATA, SPEC } from '../pod/pod-path.js';

const ATTRIBUTES = SPEC.child('volumeAttributesClassName');
const annotatedClass = ({ metadata }: ClaimInput): string | undefined =>
  metadata.annotations?.[STORAGE_CLASS_ANNOTATION];

/** A claim without a class may be given one, which must match its class annotation if it has one. */
function isClassChosen(next: ClaimInput, previous: ClaimInput): boolean {
  const { storageClassName: name } = next.spec;
  if (name === undefined || previous.spec.storageClassName !== undefined) return false;
  const annotated = annotatedClass(previous);
  return annotated === undefined || name === annotated;
}

/** Returns the new spec with its mutable fields reset to their previous values. */
function maskMutable(next: ClaimInput, previous: ClaimInput): Input<IPersistentVolumeClaimSpec> {
  const spec = { ...next.spec };
  const { spec: old, status } = previous;
  if (!old.volumeName) spec.volumeName = old.volumeName;
  if (isClassChosen(next, previous)) spec.storageClassName = old.storageClassName;
  if (status?.phase !== 'Bound') return spec;
  const { requests } = spec.resources ?? {};
  if (requests) {
    const { storage: _, ...others } = requests;
    const storage = old.resources?.requests?.['storage'];
    spec.resources = { ...spec.resources, requests: storage === undefined ? others : { ...requests, storage } };
  }
  spec.volumeAttributesClassName = old.volumeAttributesClassName;
  return spec;
}

const storageOf = (resources: Readonly<Record<string, string | number>> | undefined): string | number =>
  resources?.storage ?? '0';

/** The request can be lowered only to a size above the volume's current capacity. */
function checkShrinking(errors: Errors, next: ClaimInput, previous: ClaimInput): void {
  const size = storageOf(next.spec.resources?.requests);
  if (compareQuantities(size, storageOf(previous.spec.resources?.requests)) >= 0) return;
  if (compareQuantities(size, storageOf(previous.status?.capacity)) > 0) return;
  const at = SPEC.child('resources').child('requests').child('storage');
  errors.push(forbidden(at, 'field can not be less than status.capacity'));
}

function checkAttributes(errors: Errors, next: ClaimInput, { spec, status }: ClaimInput): void {
  const { volumeAttributesClassName: name } = next.spec;
  if (name === spec.volumeAttributesClassName || status?.currentVolumeAttributesClassName === undefined) return;
  if (name) return;
  const what = name === undefined ? 'nil' : 'empty string';
  const reason = `update to ${what} is forbidden when status.currentVolumeAttributesClassName is not nil`;
  errors.push(forbidden(ATTRIBUTES, reason));
}

export function validateClaimChange(next: ClaimInput, previous: ClaimInput): FieldError[] {
  const errors: Errors = [];
  const [annotated, before] = [annotatedClass(next), annotatedClass(previous)];
  const isMoved = annotated === undefined && before !== undefined && isClassChosen(next, previous);
  if (annotated !== before && !isMoved) {
    errors.push(invalid(METADATA.child('annotations').child(STORAGE_CLASS_ANNOTATION), annotated ?? '', IMMUTABLE));
  }
  const spec = maskMutable(next, previous);
  if (!deepEqual(spec, previous.spec)) {
    const differences = differencesOf('core.PersistentVolumeClaimSpec', previous.spec, spec);
    const reason =
      'spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims';
    errors.push(forbidden(SPEC, `${reason}\n${differences}`));
  }
  checkShrinking(errors, next, previous);
  const { volumeMode } = next.spec;
  if (volumeMode !== previous.spec.volumeMode) errors.push(invalid('volumeMode', volumeMode, IMMUTABLE));
  checkAttributes(errors, next, previous);
  return errors;
}

/** The kind-specific rules of field ownership. */
import type { KindDefinition } from '../kinds/kind.js';
import type { KubeObject } from '../meta/object.js';
import type { ValueSchema } from '../meta/value-schema.js';
import { valueSchemaOf } from '../openapi/value-schema.js';
import { UNOWNED } from './update-ownership.js';
import { changesBetween } from './changes.js';
import { difference, recursiveDifference, type FieldSet, setOfPath, union } from './field-set.js';
import { ownFieldsOf } from './own-fields.js';

type Kind = Pick<KindDefinition, 'schema' | 'custom' | 'subresources'> & { readonly type?: string };

export const valuesOf = ({ custom, schema }: Pick<Kind, 'schema' | 'custom'>): ValueSchema =>
  custom?.values ?? valueSchemaOf(schema);

const SPEC = setOfPath('f:spec');
const STATUS = setOfPath('f:status');
/** By subresource. A request's spec is fixed, and its approver and its signer each write a part of the status. */
const RESET_IN_SIGNING_REQUEST: Readonly<Record<string, FieldSet>> = {
  '': union(SPEC, STATUS),
  status: union(SPEC, setOfPath('f:status', 'f:conditions')),
  approval: union(SPEC, setOfPath('f:status', 'f:certificate')),
};

/**
 * The fields that a write to this subresource ('' for the main resource) cannot change. The server resets them, so the
 * writer does not own them.
 */
export function resetFieldsOf({ type, subresources }: Kind, subresource: string): FieldSet | undefined {
  if (type === 'certificatesigningrequests.certificates.k8s.io') return RESET_IN_SIGNING_REQUEST[subresource];
  if (subresource === 'status') return SPEC;
  return subresource === '' && subresources.some(({ name }) => name === 'status') ? STATUS : undefined;
}

/** The fields of a new object that its creator owns. */
export function createdFields(object: KubeObject, kind: Kind): FieldSet {
  return ownable(changesBetween({}, object, valuesOf(kind)).changed, kind);
}

/** The fields that the applier owns in an object created by server-side apply. */
export function appliedFields(applied: object, kind: Kind): FieldSet {
  return ownable(ownFieldsOf(applied, valuesOf(kind)), kind);
}

function ownable(fields: FieldSet, kind: Kind): FieldSet {
  const reset = resetFieldsOf(kind, '');
  return difference(reset ? recursiveDifference(fields, reset) : fields, UNOWNED);
}

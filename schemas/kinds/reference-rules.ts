/** Validation of references to objects of any kind. */
import type { FieldError } from '../errors.js';
import { pushInvalid, required } from '../meta/field-errors.js';
import { dns1123Subdomain, pathSegment } from '../meta/names.js';

export function checkSegment(errors: FieldError[], path: string, value: string | undefined): void {
  if (value) pushInvalid(errors, path, value, pathSegment(value));
  else errors.push(required(path));
}

/** A TypedLocalObjectReference. */
export function checkTypedReference(
  errors: FieldError[],
  path: string,
  { apiGroup, kind, name }: { readonly apiGroup?: string; readonly kind?: string; readonly name?: string },
): void {
  if (apiGroup !== undefined) pushInvalid(errors, `${path}.apiGroup`, apiGroup, dns1123Subdomain(apiGroup));
  checkSegment(errors, `${path}.kind`, kind);
  checkSegment(errors, `${path}.name`, name);
}

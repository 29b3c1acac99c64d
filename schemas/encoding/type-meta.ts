/** Checks and defaults the apiVersion and kind of a decoded body. */
import { BadRequestError } from '../errors.js';
import { apiVersionOf } from '../meta/group-version.js';
import { hasSibling } from '../openapi/table.js';
import type { JsonObject } from '../patch/json-value.js';
import { cannotBeHandled } from './body-errors.js';
import type { BodyType } from './body-type.js';

/** Whether the value is an object that already has the expected apiVersion and kind. */
export function hasTypeMeta(value: unknown, { group = '', version = '', kind }: BodyType): boolean {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  const { apiVersion: givenVersion, kind: givenKind } = value as JsonObject;
  if (kind === undefined) return typeof givenVersion === 'string' && typeof givenKind === 'string';
  return givenKind === kind && givenVersion === apiVersionOf({ group, version });
}

/** Fills in a missing apiVersion or kind, and checks nothing else. Throws BadRequestError if they name another type. */
export function withTypeMeta(object: Record<string, any>, type: BodyType): any {
  const { group = '', version = '', kind: expectedKind } = type;
  if (expectedKind === undefined) return object;
  const expected = apiVersionOf({ group, version });
  if (type.custom) return withCustomTypeMeta(object, expected, expectedKind);
  const { apiVersion: given, kind, ...rest } = object;
  const apiVersion = type.formerVersions?.includes(given) ? expected : given;
  if (kind === expectedKind && given === expected) return object;
  if (apiVersion && apiVersion !== expected) throw otherVersion(apiVersion, expected);
  if (kind && kind !== expectedKind) throw cannotBeHandled(object, type, otherKind(kind, type.schema, expected));
  return { kind: expectedKind, apiVersion: expected, ...rest };
}

/** A wrong kind is rejected later, when the object is validated. */
function withCustomTypeMeta(object: Record<string, any>, expected: string, expectedKind: string): JsonObject {
  const { apiVersion = expected, kind = expectedKind, ...rest } = object;
  if (apiVersion !== expected) throw otherVersion(apiVersion, expected);
  return { kind, apiVersion, ...rest };
}

const otherVersion = (given: unknown, expected: string): BadRequestError =>
  new BadRequestError(
    `the API version in the data (${String(given)}) does not match the expected API version (${expected})`,
  );

function otherKind(kind: string, schema: string, apiVersion: string): string {
  if (!hasSibling(schema, kind))
    return `no kind ${JSON.stringify(kind)} is registered for version ${JSON.stringify(apiVersion)} in scheme "pkg/api/legacyscheme/scheme.go:30"`;
  const [group, version, wanted] = schema.split('.').slice(-3);
  return `converting (${version}.${kind}) to (${group}.${wanted}): unknown conversion`;
}

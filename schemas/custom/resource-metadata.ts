/**
 * Decodes and validates apiVersion, kind and metadata of custom and embedded resources, which have them whatever their
 * schema specifies.
 */
import type { FieldError } from '../errors.js';
import { invalid, required } from '../meta/field-errors.js';
import { validateObjectMeta } from '../meta/metadata-validation.js';
import { dns1035Label, pathSegment } from '../meta/names.js';
import { normalizeObject } from '../openapi/structural.js';
import { isJsonObject, type JsonObject, ObjectDraft } from '../patch/json-value.js';
import { HAS_RESOURCES } from './schema-marks.js';
import type { SchemaNode } from './schema-node.js';

const OBJECT_META = 'io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta';

/** Carries Go's message for metadata that cannot be decoded. */
export class MalformedMetadataError extends Error {}

/**
 * Normalizes metadata as a round trip through Go's ObjectMeta would, and adds the paths of unknown fields to `unknown`.
 * Throws MalformedMetadataError.
 */
export function normalizeMetadata(metadata: unknown, path: string, unknown: string[]): unknown {
  const { object, unknown: found, error } = normalizeObject(metadata ?? {}, OBJECT_META, 'Strict');
  if (error !== undefined) throw new MalformedMetadataError(error);
  for (const field of found) unknown.push(`${path}.${field}`);
  return object;
}

/** Normalizes the metadata of all embedded resources, sharing unchanged subtrees. Throws MalformedMetadataError. */
export function normalizeEmbeddedMetadata(value: unknown, node: SchemaNode, path: string, unknown: string[]): unknown {
  if (!(node.has & HAS_RESOURCES)) return value;
  if (Array.isArray(value)) {
    const { items } = node;
    if (!items) return value;
    const next = value.map((item, at) => normalizeEmbeddedMetadata(item, items, `${path}[${at}]`, unknown));
    return next.some((item, at) => item !== value[at]) ? next : value;
  }
  return isJsonObject(value) ? normalizeFields(value, node, path, unknown) : value;
}

function normalizeFields(object: JsonObject, node: SchemaNode, path: string, unknown: string[]): JsonObject {
  const draft = new ObjectDraft(object);
  for (const name of Object.keys(object)) {
    const at = node.pathOf(name, path);
    if (node.isResource && (name === 'apiVersion' || name === 'kind')) requireText(object[name], at);
    else if (node.isResource && name === 'metadata') draft.set(name, normalizeMetadataAt(object[name], at, unknown));
    else {
      const child = node.schemaOf(name);
      if (child) draft.set(name, normalizeEmbeddedMetadata(object[name], child, at, unknown));
    }
  }
  return draft.current;
}

function requireText(value: unknown, path: string): void {
  if (typeof value !== 'string') throw malformed(path, value, 'must be a string');
}

function normalizeMetadataAt(value: unknown, path: string, unknown: string[]): unknown {
  try {
    return normalizeMetadata(value, path, unknown);
  } catch (error) {
    throw error instanceof MalformedMetadataError ? malformed(path, value, error.message) : error;
  }
}

function malformed(path: string, value: unknown, reason: string): MalformedMetadataError {
  return new MalformedMetadataError(`${path}: ${invalid(path, value, reason).message}`);
}

/** Validates the metadata of all resources embedded in the value. */
export function checkEmbeddedResources(errors: FieldError[], value: unknown, node: SchemaNode, path: string): void {
  if (!(node.has & HAS_RESOURCES)) return;
  if (Array.isArray(value)) {
    const { items } = node;
    if (items) for (const [at, item] of value.entries()) checkEmbeddedResources(errors, item, items, `${path}[${at}]`);
  } else if (isJsonObject(value)) {
    if (node.isResource) checkResource(errors, value, path);
    for (const name in value) {
      const child = node.schemaOf(name);
      if (!child) continue;
      checkEmbeddedResources(errors, value[name], child, node.pathOf(name, path));
    }
  }
}

function checkResource(errors: FieldError[], resource: JsonObject, path: string): void {
  const { apiVersion, kind, metadata } = resource as { apiVersion?: string; kind?: string; metadata?: any };
  if (apiVersion === undefined) errors.push(required(`${path}.apiVersion`));
  if (kind === undefined) errors.push(required(`${path}.kind`));
  if (apiVersion !== undefined) checkApiVersion(errors, apiVersion, `${path}.apiVersion`);
  if (kind !== undefined) checkKind(errors, kind, `${path}.kind`);
  if (!isJsonObject(metadata)) return;
  const named = { ...metadata, name: metadata.name || 'fakename' } as never; // An embedded resource needs no name.
  const rules = { namespaced: Boolean(metadata.namespace), nameRule: pathSegment, anyFinalizer: true };
  errors.push(...validateObjectMeta(named, rules, `${path}.metadata`));
}

function checkApiVersion(errors: FieldError[], apiVersion: string, path: string): void {
  if (apiVersion === '') errors.push(invalid(path, apiVersion, 'must not be empty'));
  else if (apiVersion.split('/').length > 2) {
    errors.push(invalid(path, apiVersion, `unexpected GroupVersion string: ${apiVersion}`));
  }
}

function checkKind(errors: FieldError[], kind: string, path: string): void {
  if (kind === '') errors.push(invalid(path, kind, 'must not be empty'));
  else {
    const messages = dns1035Label(kind.toLowerCase());
    if (messages.length === 0) return;
    errors.push(invalid(path, kind, `may have mixed case, but should otherwise match: ${messages.join(',')}`));
  }
}

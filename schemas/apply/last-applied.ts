/**
 * Handles the last-applied annotation of client-side `kubectl apply`. Server-side apply keeps it up to date, and uses
 * it to ignore conflicts that only result from migrating to server-side apply.
 */
import type { KubeObject } from '../meta/object.js';
import type { ValueSchema } from '../meta/value-schema.js';
import { changesBetween } from './changes.js';
import { difference, type FieldSet } from './field-set.js';
import { goJson } from './go-json.js';
import { ownFieldsOf } from './own-fields.js';
import { isFields } from './values.js';
import { tryParseJson } from '../meta/try-parse-json.js';

const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';
const ANNOTATIONS_BYTES_MAX = 256 * 1024;

interface Annotated {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> };
}

/**
 * The fields that were applied client-side and have not changed since. Undefined if there is no annotation for this API
 * version.
 */
export function fieldsOfLastApplied(live: KubeObject, apiVersion: string, schema: ValueSchema): FieldSet | undefined {
  const last = lastApplied(live);
  if (!last || last['apiVersion'] !== apiVersion) return undefined;
  const { changed, removed } = changesBetween(last, live, schema);
  return difference(difference(ownFieldsOf(last, schema), changed), removed);
}

/** Parses the annotation. Returns undefined if it is missing or malformed. */
export function lastApplied(live: Annotated): Record<string, unknown> | undefined {
  const text = live.metadata.annotations?.[LAST_APPLIED];
  const value = text && tryParseJson(text);
  return isFields(value) ? value : undefined;
}

/** Updates the annotation as a client-side apply of `applied` would. An object without the annotation is unchanged. */
export const withLastApplied = (object: KubeObject, applied: KubeObject): KubeObject =>
  object.metadata.annotations?.[LAST_APPLIED] ? setLastApplied(object, applied) : object;

/** Stores `applied` in the annotation, or removes the annotation if it would exceed the size limit. */
export function setLastApplied<T extends Annotated>(object: T, applied: Annotated): T {
  const { [LAST_APPLIED]: before, ...rest } = object.metadata.annotations ?? {};
  const text = `${goJson(withoutAnnotation(applied))}\n`;
  if (before === text) return object;
  const next = { ...rest, [LAST_APPLIED]: text };
  return {
    ...object,
    metadata: { ...object.metadata, annotations: sizeOf(next) > ANNOTATIONS_BYTES_MAX ? rest : next },
  };
}

function withoutAnnotation(applied: Annotated): Annotated {
  const { annotations } = applied.metadata;
  if (!annotations || !Object.hasOwn(annotations, LAST_APPLIED)) return applied;
  const { [LAST_APPLIED]: _, ...rest } = annotations;
  return { ...applied, metadata: { ...applied.metadata, annotations: rest } };
}

const sizeOf = (annotations: Record<string, string>): number =>
  Object.entries(annotations).reduce((sum, [key, value]) => sum + Buffer.byteLength(key) + Buffer.byteLength(value), 0);

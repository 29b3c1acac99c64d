/** The Scale subresource of custom types, whose CRDs specify the paths of the replica fields. */
import { BadRequestError, InternalError } from '../errors.js';
import { type JsonObject, isJsonObject, setOwn, valueAt } from '../patch/json-value.js';
import type { KubeObject } from '../meta/object.js';
import type { KindDefinition, ScalePaths } from './kind.js';
import { applyScale, type Scale, scaleMetadata, scaleOf } from './scale.js';

/** Returns undefined for built-in kinds, which all use the same paths. */
export const scalePathsOf = ({ subresources }: KindDefinition): ScalePaths | undefined =>
  subresources.find(({ name }) => name === 'scale')?.paths;

/** For a patch of an object without replicas: validation refuses the result unless the patch sets them. */
export const INVALID_REPLICAS = -1;

/** Throws InternalError if the object has no replicas field and there is no `fallback`. */
export function scaleOfKind(object: KubeObject, definition: KindDefinition, fallback?: number): KubeObject {
  const paths = scalePathsOf(definition);
  if (!paths) return scaleOf(object);
  const { specReplicasPath, statusReplicasPath, labelSelectorPath } = paths;
  const replicas = valueAtPath(object, specReplicasPath) ?? fallback;
  if (replicas === undefined)
    throw new InternalError(`the spec replicas field ${JSON.stringify(specReplicasPath)} does not exist`);
  const selector = labelSelectorPath && valueAtPath(object, labelSelectorPath);
  return {
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    metadata: scaleMetadata(object.metadata),
    spec: replicas ? { replicas } : {}, // Go omits a zero.
    status: { replicas: valueAtPath(object, statusReplicasPath) ?? 0, ...(selector ? { selector } : {}) },
  };
}

/**
 * Returns the object with the Scale's replicas, sharing all other fields; the same object if they are unchanged. Throws
 * InvalidError or BadRequestError.
 */
export function applyScaleOfKind(object: KubeObject, scale: Scale, definition: KindDefinition): KubeObject {
  const paths = scalePathsOf(definition);
  if (!paths) return applyScale(object, scale);
  // Validation of the Scale is the same for all kinds.
  const { spec } = applyScale({ ...object, spec: {} }, scale);
  const replicas = (spec as { replicas?: number }).replicas ?? 0;
  if (valueAtPath(object, paths.specReplicasPath) === replicas) return object;
  return withValueAtPath(object, paths.specReplicasPath, replicas);
}

/**
 * Converts a server-side apply of a Scale into the equivalent apply configuration for its object. Throws like
 * `applyScaleOfKind`.
 */
export function scaleAsApplied(
  scale: Scale,
  { apiVersion, kind, metadata }: KubeObject,
  definition: KindDefinition,
): KubeObject {
  const named = { apiVersion, kind, metadata: { name: metadata.name } } as unknown as KubeObject;
  if (scale['spec']?.replicas === undefined) return named;
  return applyScaleOfKind(scalePathsOf(definition) ? named : { ...named, spec: {} }, scale, definition);
}

const stepsOf = (path: string): string[] => path.replace(/^\./, '').split('.');

/** `path` is a simple path, such as `.spec.replicas`. */
export function valueAtPath(object: unknown, path: string): unknown {
  let value: unknown = object;
  for (const step of stepsOf(path)) value = isJsonObject(value) ? valueAt(value, step) : undefined;
  return value;
}

/** Shares all other fields. Throws BadRequestError if the path leads through a value that is not an object. */
export const withValueAtPath = <T extends object>(object: T, path: string, value: unknown): T =>
  withValueAtSteps(object as JsonObject, stepsOf(path), value) as T;

function withValueAtSteps(object: JsonObject, [step = '', ...rest]: readonly string[], value: unknown): JsonObject {
  const next = { ...object };
  const inner = valueAt(object, step) ?? {};
  if (rest.length > 0 && !isJsonObject(inner)) throw new BadRequestError(`${step} is not an object`);
  setOwn(next, step, rest.length > 0 ? withValueAtSteps(inner as JsonObject, rest, value) : value);
  return next;
}

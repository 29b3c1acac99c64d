/** Computes the API server's own changes to FlowSchemas and priority levels. Pure. */
import { setCondition } from '../../meta/conditions.js';
import { deepEqual } from '../../meta/deep-equal.js';
import type { KubeObject } from '../../meta/object.js';
import { formatTime } from '../../meta/time.js';
import { AUTO_UPDATE, MANDATORY_LEVELS, MANDATORY_SCHEMAS } from './flow-control-objects.js';

interface Expected {
  readonly metadata: { readonly name?: string };
  readonly [field: string]: unknown;
}

/** The strings that Go's `strconv.ParseBool` accepts. */
const BOOLEANS: ReadonlyMap<string | undefined, boolean> = new Map([
  ...['1', 't', 'T', 'TRUE', 'true', 'True'].map((text) => [text, true] as const),
  ...['0', 'f', 'F', 'FALSE', 'false', 'False'].map((text) => [text, false] as const),
]);

const isMandatory = ({ kind, metadata }: KubeObject): boolean =>
  (kind === 'FlowSchema' ? MANDATORY_SCHEMAS : MANDATORY_LEVELS).some(
    (candidate) => candidate.metadata.name === metadata.name,
  );

/**
 * Returns `existing` with the spec of `expected`, unless its auto-update annotation is `false`, or it has no such
 * annotation and was modified. Returns `existing` itself if it is up to date or is not a flow control object.
 */
export function reconcileFlowControlObject(existing: KubeObject, expected: Expected): KubeObject {
  if (!existing.apiVersion.startsWith('flowcontrol.apiserver.k8s.io/')) return existing;
  const { metadata } = existing;
  const autoUpdate = BOOLEANS.get(metadata.annotations?.[AUTO_UPDATE]);
  const isKept = isMandatory(existing) || (autoUpdate ?? metadata.generation === 1);
  const spec = isKept ? desiredSpec(existing, expected) : existing['spec'];
  if (autoUpdate === isKept && deepEqual(spec, existing['spec'])) return existing;
  const annotations = { ...metadata.annotations, [AUTO_UPDATE]: String(isKept) };
  return { ...existing, metadata: { ...metadata, annotations }, spec };
}

/** Preserves the user's `spec.exempt` on the exempt level. */
function desiredSpec({ spec }: KubeObject, expected: Expected): unknown {
  const { spec: wanted, metadata } = expected;
  return metadata.name === 'exempt' && spec?.exempt ? { ...(wanted as object), exempt: spec.exempt } : wanted;
}

/** Returns a FlowSchema's status with a current `Dangling` condition, or undefined if it already has that. */
export function withDanglingCondition(
  { spec, status }: KubeObject,
  hasLevel: (name: string) => boolean,
  nowMs: number,
): object | undefined {
  const level: string = spec.priorityLevelConfiguration.name;
  const state = hasLevel(level)
    ? { status: 'False', reason: 'Found', message: `The priority level "${level}" exists` }
    : { status: 'True', reason: 'NotFound', message: `Ignored, because the priority level "${level}" does not exist` };
  const conditions = setCondition(status?.conditions, { type: 'Dangling', ...state }, formatTime(nowMs));
  return conditions === status?.conditions ? undefined : { ...status, conditions };
}

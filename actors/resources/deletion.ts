/**
 * Decides the effect of a delete: immediate removal, deferred removal (grace period or finalizers), or no change.
 * Follows Kubernetes' rest.BeforeDelete.
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Delete } from '../../schemas/messages/resource.js';
import type { KubeObject, ObjectMeta } from '../../schemas/meta/object.js';
import { formatTime } from '../../schemas/meta/time.js';

export type Deletion =
  { readonly kind: 'now' } | { readonly kind: 'pending' } | { readonly kind: 'later'; readonly object: KubeObject };

const orphanFinalizer = 'orphan';
const foregroundFinalizer = 'foregroundDeletion';
/** Kubernetes deletes these types with special code that sets neither a grace period nor a new generation. */
const PLAIN = new Set(['namespaces', 'customresourcedefinitions.apiextensions.k8s.io']);
/** About three centuries, so that the deletion timestamp remains a date that clients can parse. */
const GRACE_SECONDS_MAX = 1e10;

export function deletionOf(stored: KubeObject, message: Delete, definition: KindDefinition, nowMs: number): Deletion {
  const isFirst = !stored.metadata.deletionTimestamp;
  const object = (isFirst && definition.beginDeletion?.(stored, formatTime(nowMs))) || stored;
  const finalizers = finalizersAfter(object.metadata.finalizers ?? [], message, definition);
  const graceSeconds = graceOf(object, message, definition);
  const held = finalizers.length > 0 || (definition.type === 'namespaces' && object['spec']?.finalizers?.length > 0);
  if (graceSeconds === 0 && !held) return { kind: 'now' };
  return later(object, finalizers, graceSeconds, definition, nowMs);
}

function later(
  object: KubeObject,
  finalizers: readonly string[],
  graceSeconds: number,
  definition: KindDefinition,
  nowMs: number,
): Deletion {
  const { metadata } = object;
  const isFirst = !metadata.deletionTimestamp;
  // A repeat may shorten the grace but never lengthen it.
  const isShorter = !isFirst && graceSeconds < (metadata.deletionGracePeriodSeconds ?? 0);
  const sameFinalizers =
    finalizers.length === (metadata.finalizers?.length ?? 0) &&
    finalizers.every((name) => metadata.finalizers?.includes(name));
  if (!isFirst && !isShorter && sameFinalizers) return { kind: 'pending' };
  const next: ObjectMeta = { ...metadata, finalizers: finalizers.length > 0 ? [...finalizers] : undefined };
  if (isFirst || isShorter) {
    next.deletionTimestamp = formatTime(nowMs + graceSeconds * 1000);
    if (!PLAIN.has(definition.type)) next.deletionGracePeriodSeconds = graceSeconds;
  }
  if (isFirst && metadata.generation && !PLAIN.has(definition.type)) next.generation = metadata.generation + 1;
  const status = definition.type === 'namespaces' ? { status: { ...object['status'], phase: 'Terminating' } } : {};
  return { kind: 'later', object: { ...object, metadata: next, ...status } };
}

function graceOf(object: KubeObject, { gracePeriodSeconds }: Delete, definition: KindDefinition): number {
  const own = definition.graceSecondsOf?.(object);
  if (own === undefined || object.metadata.deletionGracePeriodSeconds === 0) return 0;
  // A repeated delete that doesn't name a grace period keeps the one that was set before.
  const seconds = gracePeriodSeconds ?? object.metadata.deletionGracePeriodSeconds ?? own;
  return Math.min(Math.max(0, seconds), GRACE_SECONDS_MAX);
}

function finalizersAfter(
  finalizers: readonly string[],
  { propagationPolicy }: Delete,
  { orphansByDefault, type }: KindDefinition,
): readonly string[] {
  if (type === 'events') return finalizers; // The garbage collector would never remove its finalizer from an Event.
  if (propagationPolicy === undefined) {
    const isDecided = finalizers.includes(orphanFinalizer) || finalizers.includes(foregroundFinalizer);
    return orphansByDefault && !isDecided ? [...finalizers, orphanFinalizer] : finalizers;
  }
  const rest = finalizers.filter((name) => name !== orphanFinalizer && name !== foregroundFinalizer);
  if (propagationPolicy === 'Orphan') return [...rest, orphanFinalizer];
  if (propagationPolicy === 'Foreground') return [...rest, foregroundFinalizer];
  return rest;
}

/** Annotations in which the control plane keeps state on objects that users own. Pure. */
import type { ObjectMeta } from './object.js';

/**
 * Kubernetes reserves `kubernetes.io` for the control plane, so Terraform and similar tools leave such keys alone. They
 * report any other key that their user has not declared as drift.
 */
export const STATE_PREFIX = 'troupe.kubernetes.io/';

/** Sets annotations, and removes those whose value is undefined. Returns the same object if nothing changes. */
export function withState<M extends Pick<ObjectMeta, 'annotations'>>(
  metadata: M,
  state: Readonly<Record<string, string | undefined>>,
): M {
  if (Object.entries(state).every(([key, value]) => metadata.annotations?.[key] === value)) return metadata;
  const { annotations, ...rest } = metadata;
  const entries = Object.entries({ ...annotations, ...state }).filter(([, value]) => value !== undefined);
  return (entries.length > 0 ? { ...metadata, annotations: Object.fromEntries(entries) } : rest) as M;
}

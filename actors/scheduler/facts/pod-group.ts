/**
 * Pod groups for gang scheduling. The label names the group within its namespace, and the annotation gives its minimum
 * size.
 */
import type { Pod } from '../../../schemas/meta/object.js';

export const GROUP_LABEL = 'scheduling.troupe.dev/pod-group';
const GROUP_MIN_ANNOTATION = 'scheduling.troupe.dev/pod-group-min';

export interface PodGroup {
  /** `namespace/name`. */
  readonly key: string;
  /** No pod is bound until this many can be placed, counting those that are already placed. */
  readonly min: number;
}

const known = new Map<string, PodGroup>();
const KNOWN_MAX = 10_000;

/** Returns undefined if the pod has no group label, or no integer minimum above 1. Equal groups share one object. */
export function podGroupOf({ metadata }: Pod): PodGroup | undefined {
  const name = metadata.labels?.[GROUP_LABEL];
  if (!name) return undefined;
  const min = Number(metadata.annotations?.[GROUP_MIN_ANNOTATION]);
  if (!Number.isInteger(min) || min <= 1) return undefined;
  const key = `${metadata.namespace}/${name}`;
  const id = `${min} ${key}`;
  let group = known.get(id);
  if (!group) {
    if (known.size >= KNOWN_MAX) known.clear();
    known.set(id, (group = { key, min }));
  }
  return group;
}

/**
 * A member's objects that came from a hub and have no Work. They are properties of its ClusterProfile, because an
 * upgrade does not change that type's schema. While there are any, the condition `ObjectsManaged` is False.
 */
import { removeCondition, setCondition } from '../meta/conditions.js';
import type { Condition } from '../meta/object.js';
import type { ClusterProfileStatus } from './cluster-profile.js';

export interface UnmanagedObject {
  /** `Kind namespace/name`. */
  readonly object: string;
  /** The name of the Work that it had. */
  readonly work: string;
}

const SUFFIX = '.unmanaged.troupe.dev';
const CONDITION: Condition = {
  type: 'ObjectsManaged',
  status: 'False',
  reason: 'NoWork',
  message: 'The member has objects that came from a hub and have no Work.',
};

export const unmanagedIn = ({ properties = [] }: ClusterProfileStatus = {}): UnmanagedObject[] =>
  properties.flatMap(({ name, value }) =>
    name.endsWith(SUFFIX) ? { object: value, work: name.slice(0, -SUFFIX.length) } : [],
  );

/** Without `objects`, the last report stays. */
export function withUnmanaged(
  status: ClusterProfileStatus,
  objects: readonly UnmanagedObject[] | undefined,
  now: string,
): ClusterProfileStatus {
  if (!objects || objects.length + unmanagedIn(status).length === 0) return status;
  const own = objects.map(({ object, work }) => ({ name: work + SUFFIX, value: object }));
  const others = (status.properties ?? []).filter(({ name }) => !name.endsWith(SUFFIX));
  const conditions =
    own.length > 0
      ? setCondition(status.conditions, CONDITION, now)
      : removeCondition(status.conditions, CONDITION.type);
  return { ...status, conditions, properties: [...own, ...others] };
}

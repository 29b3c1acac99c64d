/** Writes the status of an object at the hub. */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { StatusError } from '../../../../schemas/errors.js';
import type { PlacementProblem } from '../../../../schemas/federation/placement.js';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { normalizeObject } from '../../../../schemas/openapi/structural.js';
import { quote } from '../problems.js';

const invalidStatus = (message: string): PlacementProblem[] => [
  { reason: 'InvalidStatus', message: `the hub rejects the status that a member reports: ${quote(message)}` },
];

/**
 * `next` is `object` with its new status, which may contain whatever a member has reported. Returns a problem if it is
 * invalid. Throws ConflictError if the object has changed.
 */
export async function writeStatus(
  client: ResourceClient,
  kind: KindDefinition,
  object: KubeObject,
  next: KubeObject,
): Promise<PlacementProblem[]> {
  const { apiVersion, metadata } = next;
  const part = JSON.parse(JSON.stringify({ apiVersion, kind: next.kind, metadata, status: next['status'] }));
  const checked = kind.custom?.prune(part) ?? normalizeObject(part, kind.schema, 'Ignore');
  if (checked.error) return invalidStatus(checked.error);
  const { status } = checked.object as KubeObject;
  if (deepEqual(status ?? {}, object['status'] ?? {}) && metadata === object.metadata) return [];
  try {
    await client.replace(kind.type, { ...next, status }, { target: 'status', isBrief: true });
    return [];
  } catch (error) {
    if (error instanceof StatusError && error.code === 422) return invalidStatus(error.message);
    throw error;
  }
}

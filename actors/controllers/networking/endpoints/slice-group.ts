/**
 * Distributes a group's endpoints over slices with as few writes as possible, because every write is sent to every
 * node.
 */
import type { EndpointSlice } from '../../../../schemas/kinds/networking/endpoint-slice.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { type Endpoint, identityOf } from './slice-view.js';

export interface FilledSlice {
  /** Undefined for a new slice. */
  readonly slice: EndpointSlice | undefined;
  readonly endpoints: Endpoint[];
  readonly isChanged: boolean;
}

/** Keeps and updates the endpoints of a slice that are still wanted, and removes them from `wanted`. */
function keep(slice: EndpointSlice, wanted: Map<string, Endpoint>): FilledSlice {
  const before = slice.endpoints ?? [];
  const endpoints: Endpoint[] = [];
  for (const endpoint of before) {
    const identity = identityOf(endpoint);
    const now = wanted.get(identity);
    if (now) endpoints.push(now);
    wanted.delete(identity);
  }
  return { slice, endpoints, isChanged: !deepEqual(endpoints, before) };
}

const byFullest = (a: FilledSlice, b: FilledSlice) => b.endpoints.length - a.endpoints.length;

/** Returns the fullest unchanged slice that has room for `count` more endpoints. */
const fullestWithRoom = (filled: readonly FilledSlice[], count: number, max: number): FilledSlice | undefined =>
  filled.filter(({ isChanged, endpoints }) => !isChanged && endpoints.length + count <= max).sort(byFullest)[0];

/** Fills slices that are being written anyway, then one that has room for all remaining endpoints, then new ones. */
function placeEndpoints(filled: FilledSlice[], left: Endpoint[], max: number): void {
  const written = filled.filter(({ isChanged, endpoints }) => isChanged && endpoints.length > 0);
  for (const { endpoints } of written.sort(byFullest)) endpoints.push(...left.splice(0, max - endpoints.length));
  while (left.length > 0) {
    const roomy = fullestWithRoom(filled, left.length, max);
    const { slice, endpoints } = roomy ?? { slice: undefined, endpoints: [] };
    const added = { slice, endpoints: [...endpoints, ...left.splice(0, max)], isChanged: true };
    if (roomy) filled[filled.indexOf(roomy)] = added;
    else filled.push(added);
  }
}

/** The result includes slices that end up empty. */
export function fillSlices(
  slices: readonly EndpointSlice[],
  endpoints: readonly Endpoint[],
  max: number,
): readonly FilledSlice[] {
  const wanted = new Map(endpoints.map((endpoint) => [identityOf(endpoint), endpoint]));
  const filled = slices.map((slice) => keep(slice, wanted));
  placeEndpoints(filled, [...wanted.values()], max);
  return filled;
}

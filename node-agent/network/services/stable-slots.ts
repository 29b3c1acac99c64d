/** Keeps endpoints in stable slots, so that adding or removing one changes only a few map elements. Pure. */
import type { ServiceEndpoint } from '../../../networking/services/choose-endpoints.js';

export const endpointText = ({ address, port }: ServiceEndpoint): string => `${address} . ${port}`;

/** Orders `endpoints` as closely as possible to `before`. Returns `endpoints` itself if it is already in that order. */
export function inSlotsOf(
  before: readonly ServiceEndpoint[],
  endpoints: readonly ServiceEndpoint[],
): readonly ServiceEndpoint[] {
  const placed = keepSlots(before, endpoints);
  return placed.every((end, slot) => end === endpoints[slot]) ? endpoints : placed;
}

function keepSlots(
  before: readonly ServiceEndpoint[],
  endpoints: readonly ServiceEndpoint[],
): readonly ServiceEndpoint[] {
  const left = new Map(endpoints.map((end) => [endpointText(end), end]));
  const slots = before.map((old) => {
    const end = left.get(endpointText(old));
    left.delete(endpointText(old));
    return end;
  });
  const added = [...left.values()];
  const filled: (ServiceEndpoint | undefined)[] = slots.map((end) => end ?? added.shift());
  const all = [...filled, ...added];
  while (all.length > 0 && all.at(-1) === undefined) all.pop();
  // Fill each gap with the last endpoint.
  for (let slot = 0; slot < all.length; slot++) {
    if (all[slot] !== undefined) continue;
    all[slot] = all.pop();
    while (all.length > 0 && all.at(-1) === undefined) all.pop();
  }
  return all.filter((end) => end !== undefined);
}

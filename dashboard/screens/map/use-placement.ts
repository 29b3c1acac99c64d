import type { PlacementExplanation } from '../../../schemas/messages/placement.js';
import { resourcePath, resources } from '../../data/resource.js';
import { useJson } from '../../data/use-json.js';

export type Placement = Omit<PlacementExplanation, 'kind'>;

/** Each request makes every bidder evaluate all of its nodes. */
const REFRESH_MS = 10_000;

/** Without a namespace and a name, nothing is loaded. */
export function usePlacement(
  namespace: string | undefined,
  name: string | undefined,
): ReturnType<typeof useJson<Placement>> {
  const path = namespace && name ? resourcePath(resources.pods, namespace, name, 'placement') : undefined;
  return useJson<Placement>(path, { everyMs: REFRESH_MS });
}

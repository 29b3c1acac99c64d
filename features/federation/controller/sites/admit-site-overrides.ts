/** The controller writes the copies, and a policy may exempt it. So what a team's overrides produce is judged before. */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { admitOverrides, creationOf, type FindRefusal } from '../objects/admit-overrides.js';
import type { Renderer } from '../objects/renderer.js';
import { isMark } from './config-marks.js';
import { asWorks, type CopyState } from './copy-plan.js';

function unmarked({ metadata, ...rest }: Manifest): Manifest {
  const annotations = Object.entries(metadata.annotations ?? {}).filter(([key]) => !isMark(key));
  return { ...rest, metadata: { ...metadata, annotations: Object.fromEntries(annotations) } };
}

/** Unlike for a member, mutations do not matter, because the copy gets them when it is written. */
const findSiteRefusal: FindRefusal = async (source, base, variant, client) => {
  if (!deepEqual(unmarked(variant), unmarked(base))) await client.admit(creationOf(source, unmarked(variant)));
  return undefined;
};

/** Afterwards, `renderer` returns an error for each refused version. Returns the time until the next attempt. */
export const admitSiteOverrides = (
  renderer: Renderer,
  state: CopyState,
  client: ResourceClient,
  nowMs: number,
): Promise<number> => admitOverrides(renderer, asWorks(state), client, nowMs, findSiteRefusal);

/** Bumps store generations in a cluster with several store servers. */
import type { Newest, StoreType } from '../snapshot-store.js';
import type { MapFollower } from './map-follower.js';
import { isActorType } from './movable-types.js';
import { HOME } from './store-map.js';

/**
 * Skips the types that are being moved and those whose server accepts no writes, so that they do not delay the others.
 *
 * Actors and controllers rely on being restarted whenever a resource type is bumped, as they are with one server. Their
 * bump is therefore recorded as due first, so that it also happens if this process dies.
 */
export async function bumpOnServers(
  servers: MapFollower,
  newest: ReadonlyMap<StoreType, Newest>,
  seenGeneration: number,
): Promise<void> {
  const home = servers.server(HOME);
  const actors = [...newest.keys()].filter(isActorType);
  const resources = [...newest].filter(([type, { problem }]) => !isActorType(type) && problem === undefined);
  const checks = resources.map(async ([type, { raiseDue }]) =>
    raiseDue && (await acceptsBump(servers, type)) ? [type] : [],
  );
  const due = (await Promise.all(checks)).flat();
  if (due.length > 0) await home.requireBump(actors);
  const bumps = [...Map.groupBy(due, (type) => servers.nameOf(type))].map(async ([name, types]) =>
    servers.server(name).store.bumpGeneration(types, seenGeneration),
  );
  await Promise.all(bumps);
  // The home server may have lost a type completely, and then starts it at a new generation.
  const absent = resources.flatMap(([type, { revision, raiseDue }]) => (revision === 0 && !raiseDue ? [type] : []));
  await home.store.bumpGeneration([...absent, ...actors], seenGeneration);
}

async function acceptsBump(servers: MapFollower, type: StoreType): Promise<boolean> {
  const name = servers.nameOf(type);
  if (name === HOME) return (await servers.server(name).mark(type)).state === 'serving';
  try {
    const mark = await servers.server(name).mark(type);
    // Rewriting the mark changes nothing, and shows that the server and its replicas accept writes.
    return mark.state === 'serving' && (await servers.server(name).swapMark(type, mark, mark));
  } catch {
    return false;
  }
}

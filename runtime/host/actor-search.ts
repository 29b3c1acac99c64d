/** Finds the actors of one host by address. */
import type { ActorList } from '../../schemas/chaos/actors-api.js';
import type { ActorRow, ActorSearch } from '../../schemas/messages/admin.js';
import type { AdminReports, ReportedHost } from './admin-reports.js';

/**
 * Lists the actors whose address contains every word of `search`. There is a resource actor for each object, so without
 * a search only those that have failed are listed. Events are left out.
 */
export function searchActors(
  host: ReportedHost,
  reports: AdminReports,
  resourceTypes: readonly string[],
  { search, limit }: ActorSearch,
): ActorList {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  const isMatch = (address: string): boolean => words.every((word) => address.toLowerCase().includes(word));
  const actors = longLivedActors(host, reports).filter(({ address }) => isMatch(address));
  const addresses = words.length > 0 ? objectAddresses(host, resourceTypes, words) : host.resources.failures.keys();
  for (const address of addresses) {
    if (actors.length > limit) break;
    if (!isMatch(address)) continue;
    const report = reports.actor(address);
    if (report.kind === 'elsewhere' || report.state === 'absent') continue;
    const { kind, shard, epoch, waiting, restarts, lastError } = report;
    actors.push({
      address,
      kind,
      host: report.host,
      shard,
      epoch,
      waiting,
      restarts,
      lastError,
      isDown: !report.isLiving,
    });
  }
  return { actors: actors.slice(0, limit), hasMore: actors.length > limit };
}

/** Skips most objects that cannot match without building their address, because there may be 150,000 pods. */
function* objectAddresses(
  { resources }: ReportedHost,
  types: readonly string[],
  words: readonly string[],
): Iterable<string> {
  const parts = words.flatMap((word) => word.split('/'));
  for (const type of types) {
    if (type === 'events') continue;
    const needed = parts.filter((part) => !type.includes(part));
    for (const { key } of resources.owned(type))
      if (needed.every((part) => key.toLowerCase().includes(part))) yield `${type}/${key}`;
  }
}

/** Controllers come first, because there may be thousands of node links. A controller has one row for all its shards on this host. */
function longLivedActors({ actors, controllers, placement, shards, membership }: ReportedHost, reports: AdminReports) {
  const rows = new Map<string, ActorRow>();
  for (const type of [...controllers.types, ...actors.types]) {
    const kind = controllers.types.includes(type) ? 'controller' : 'interleaving';
    for (let slot = 0; slot < placement.slotsOf(type); slot++) {
      const epoch = shards.token(type, slot)?.epoch;
      if (epoch === undefined) continue;
      const where = { kind, host: membership.host, shard: `${type}#${slot}`, epoch } as const;
      const own = kind === 'controller' ? reports.workers(type, slot) : reports.activeActors(type, slot);
      for (const actor of [...own, ...reports.remoteActors(type, slot)]) {
        const first = rows.get(actor.address) ?? { ...actor, ...where, waiting: 0, isDown: actor.isDown ?? false };
        rows.set(actor.address, { ...first, waiting: first.waiting + actor.waiting });
      }
    }
  }
  return [...rows.values()];
}

/** `troupe actors`: shows the shards and actors of a cluster, as reported by each host. */
import { actorLines } from './actor-view.js';
import { type AdminOptions, jsonLinesOf, withAdmin } from '../../../server/admin/cluster-admin.js';
import { hostLines, shardLines } from './hosts-view.js';

export interface ActorsOptions extends AdminOptions {
  readonly output?: 'json';
  readonly shards?: boolean;
}

export function actors(options: ActorsOptions): Promise<void> {
  return withAdmin(options, async (admin) => {
    const snapshot = await admin.hosts();
    if (options.output === 'json') return jsonLinesOf(snapshot);
    return options.shards ? shardLines(snapshot) : hostLines(snapshot);
  });
}

export function showActor(address: string, options: ActorsOptions): Promise<void> {
  return withAdmin(options, async (admin) => {
    const report = await admin.actor(address);
    return options.output === 'json' ? jsonLinesOf(report) : actorLines(report);
  });
}

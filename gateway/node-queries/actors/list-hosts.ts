/** GET /troupe/v1/hosts. */
import type { HostQueries } from '../../../runtime/admin/host-queries.js';
import type { HostItem } from '../../../schemas/chaos/actors-api.js';
import type { HostOverview } from '../../../schemas/messages/admin.js';
import type { ApiResponse } from '../../api-request.js';
import { jsonResponse } from '../../respond.js';
import type { QueryCall } from '../query-call.js';
import { admitAdminCall } from './admin-call.js';

type Item = HostItem & { readonly id: string };

export async function listHosts(call: QueryCall): Promise<ApiResponse> {
  const { hosts, streams } = await admitAdminCall(call, ['watch']);
  if (call.query.boolean('watch')) return streams.respond(call.attributes.user.name, 'hosts', () => pollItems(hosts));
  return jsonResponse(200, await hosts.hosts());
}

async function pollItems(hosts: HostQueries): Promise<Item[]> {
  const { answers, silent } = await hosts.askAll<HostOverview>('overview', {});
  const unknown = { item: 'host', lease: 'silent', commitsPerSecond: 0, allowsChaos: false } as const;
  return [...answers.flatMap(itemsOf), ...silent.map((name) => ({ id: `host ${name}`, name, ...unknown }))];
}

function itemsOf({ host, lease, commitsPerSecond, allowsChaos, types, transitions }: HostOverview): Item[] {
  return [
    { id: `host ${host}`, item: 'host', name: host, lease, commitsPerSecond, allowsChaos },
    ...types.map((group): Item => ({ id: `shards ${host} ${group.type}`, item: 'shards', host, ...group })),
    // A restarted host counts from 1 again, so the ID includes the time.
    ...transitions.map(
      (one): Item => ({ id: `transition ${host} ${one.timeMs} ${one.sequence}`, item: 'transition', host, ...one }),
    ),
  ];
}

/** Streams responses from the members of a federated namespace, for the hub's other features. */
import { request } from 'node:http';
import type { User } from '../../../gateway/access/user.js';
import type { NamespaceMembers } from '../../../gateway/federation-port.js';
import { connectTo } from '../../../runtime/services/destination.js';
import { CLUSTER_PROFILE_TYPE, FEDERATION_NAMESPACE } from '../../../schemas/federation/cluster-profile.js';
import { parseInstant } from '../../../schemas/go/time.js';
import type { HubDependencies } from './federation-routes.js';
import { destinationOf } from './member-proxy.js';
import { membersOf } from './query-members.js';

export async function namespaceMembers(
  namespace: string,
  user: User,
  deps: HubDependencies,
): Promise<NamespaceMembers> {
  const names = await membersOf(namespace, deps);
  const profiles = (await deps.caches.of(CLUSTER_PROFILE_TYPE)).list(FEDERATION_NAMESPACE);
  const home = (await deps.caches.of('namespaces')).get(namespace);
  const created = parseInstant(home?.object.metadata.creationTimestamp ?? '');
  return {
    names,
    others: profiles.map(({ name }) => name).filter((name) => !names.includes(name)),
    createdMs: typeof created === 'string' ? deps.clock.now() : created.seconds * 1_000,
    async request(member, { method, target: path, signal }) {
      const socket = await connectTo(deps.bus, destinationOf(member, user));
      socket.on('error', () => undefined); // The request reports it.
      return new Promise((resolve, reject) => {
        request({ createConnection: () => socket, method, path, headers: { host: 'member' }, signal })
          .on('response', (body) => resolve({ status: body.statusCode ?? 0, body }))
          .on('error', reject)
          .on('close', () => socket.destroy())
          .end();
      });
    },
  };
}

/** Streams responses from the members of a federated namespace, for the hub's other features. */
import { request } from 'node:http';
import type { User } from '../../../gateway/access/user.js';
import type { NamespaceMembers } from '../../../gateway/federation-port.js';
import { connectTo } from '../../../runtime/services/destination.js';
import type { HubDependencies } from './federation-routes.js';
import { destinationOf } from './member-proxy.js';
import { membersOf } from './query-members.js';

export async function namespaceMembers(
  namespace: string,
  user: User,
  deps: HubDependencies,
): Promise<NamespaceMembers> {
  return {
    names: await membersOf(namespace, deps),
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

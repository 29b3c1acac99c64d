/** The hub's side of a federation in one gateway: joining, the members' connections, and requests to their APIs. */
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { hasKeyProof } from '../../../bus/key-proof.js';
import { ServiceUnavailableError, StatusError, TooManyRequestsError } from '../../../schemas/errors.js';
import {
  CLUSTER_PROFILE_TYPE,
  type ClusterProfile,
  profileKeyOf,
  workNamespaceOf,
} from '../../../schemas/federation/cluster-profile.js';
import { hubPaths, MEMBER_PROTOCOL } from '../../../schemas/federation/membership.js';
import { type ApiRequest, type ApiResponse, headerOf } from '../../../gateway/api-request.js';
import { NoPageError } from '../../../gateway/http-errors.js';
import { jsonResponse, textResponse } from '../../../gateway/respond.js';
import { admitMember } from './admit-member.js';
import { FederatedPods } from './federated-pods.js';
import type { HubDependencies } from './federation-routes.js';
import { findMember, keyOfMember } from './find-member.js';
import { MemberConnections } from './member-connections.js';
import { MemberProxy } from './member-proxy.js';

/** Each reads the store before its client has authenticated. */
const JOINS_MAX = 32;
const SWITCHED = `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${MEMBER_PROTOCOL}\r\n\r\n`;

export class Hub {
  readonly proxy: MemberProxy;
  readonly pods: FederatedPods;
  readonly #connections: MemberConnections;
  #joins = 0;

  constructor(private readonly deps: HubDependencies) {
    this.proxy = new MemberProxy(deps);
    this.pods = new FederatedPods(deps, this.proxy);
    this.#connections = new MemberConnections(deps);
  }

  async handle({ method, body }: ApiRequest, path: string): Promise<ApiResponse> {
    if (method === 'GET' && path === hubPaths.ca) return textResponse(200, this.deps.caPem());
    if (method !== 'POST' || path !== hubPaths.join) throw new NoPageError();
    if (this.#joins >= JOINS_MAX) throw new TooManyRequestsError('too many clusters are joining: try again');
    this.#joins++;
    return jsonResponse(200, await admitMember(body, this.deps).finally(() => this.#joins--));
  }

  async upgrade(request: ApiRequest, path: string, socket: Duplex, head: Uint8Array): Promise<void> {
    const name = path.slice(path.lastIndexOf('/') + 1);
    const isKnown = path === hubPaths.connect(name) || path === hubPaths.leave(name);
    if (!isKnown || headerOf(request, 'upgrade') !== MEMBER_PROTOCOL) throw new NoPageError();
    const profile = await findMember(this.deps, name);
    const key = keyOfMember(profile);
    if (!profile || !key || !hasKeyProof(key, headerOf(request, 'authorization'), socket as TLSSocket))
      throw new StatusError(401, 'Unauthorized', 'the cluster is not a member of this federation, or has another key');
    await request.audit?.recordUser({ name: `system:member:${name}`, groups: [] });
    if (path === hubPaths.leave(name)) {
      await this.#remove(profile);
      return void socket.end(SWITCHED).resume();
    }
    if (!this.#connections.isAccepting) throw new ServiceUnavailableError('this gateway is stopping, or has lost NATS');
    socket.write(SWITCHED);
    void this.#connections.serve(name, key, socket as TLSSocket, head);
  }

  stop(): void {
    this.#connections.stop();
  }

  async #remove({ metadata: { name, uid } }: ClusterProfile): Promise<void> {
    const { client, logger } = this.deps;
    await client.delete(CLUSTER_PROFILE_TYPE, profileKeyOf(name), { preconditions: { uid } });
    await client.delete('namespaces', workNamespaceOf(name)).catch(() => {}); // `troupe federation remove` deletes it too.
    logger.info({ member: name }, 'cluster left the federation');
  }
}

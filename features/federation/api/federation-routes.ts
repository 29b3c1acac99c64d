/** Recognizes the requests that a federation's hub handles itself. Their code is loaded by the first one. */
import type { Duplex } from 'node:stream';
import type { Bus } from '../../../bus/bus.js';
import { CLUSTER_PROFILE_TYPE } from '../../../schemas/federation/cluster-profile.js';
import { isFederated } from '../../../schemas/federation/federated-namespace.js';
import { HUB_PATH_PREFIX } from '../../../schemas/federation/membership.js';
import type { ApiRequest, ApiResponse } from '../../../gateway/api-request.js';
import type { RequestProxy } from '../../../gateway/proxy-port.js';
import type { GatewayDependencies, ResourceCall } from '../../../gateway/resource-call.js';
import type { Action } from '../../../gateway/verbs/verb-of.js';
import type { User } from '../../../gateway/access/user.js';
import type { Hub } from './hub.js';
import type { FederationPort, NamespaceMembers } from '../../../gateway/federation-port.js';

export interface HubDependencies
  extends Pick<GatewayDependencies, 'catalog' | 'caches' | 'client' | 'clock' | 'random' | 'turn' | 'logger'> {
  readonly bus: Bus;
  readonly proxy: RequestProxy;
  /** The CAs of this API, the one that signs its certificate first. */
  readonly caPem: () => string;
}

export class FederationRoutes implements FederationPort {
  #hub: Promise<Hub> | undefined;

  constructor(private readonly deps: HubDependencies) {}

  isOfMembers(path: string): boolean {
    return path.startsWith(HUB_PATH_PREFIX) && this.#isHub();
  }

  async handle(request: ApiRequest, path: string): Promise<ApiResponse> {
    return (await this.#load()).handle(request, path);
  }

  async upgrade(request: ApiRequest, path: string, socket: Duplex, head: Uint8Array): Promise<void> {
    return (await this.#load()).upgrade(request, path, socket, head);
  }

  async proxy(member: string, request: ApiRequest, user: User): Promise<ApiResponse> {
    return (await this.#load()).proxy.pass(member, request, user);
  }

  async proxyUpgrade(member: string, request: ApiRequest, user: User, socket: Duplex, head: Uint8Array): Promise<void> {
    return (await this.#load()).proxy.upgrade(member, request, user, socket, head);
  }

  actionFor(definition: ResourceCall['definition'], path: ResourceCall['path'], own: Action): Action {
    if (definition.type !== 'pods' || path.namespace === undefined || !this.#isHub()) return own;
    const { caches } = this.deps;
    const known = caches.loaded('namespaces')?.get(path.namespace);
    if (known && !isFederated(known)) return own;
    const load = async () =>
      isFederated((await caches.of('namespaces')).get(path.namespace!)) ? (await this.#load()).pods : undefined;
    return {
      ...own,
      run: async (call) => (await load())?.run(call, own) ?? own.run(call),
      upgrade: own.upgrade && (async (...args) => (await load())?.upgrade(own, ...args) ?? own.upgrade!(...args)),
    };
  }

  async membersOf(namespace: string, user: User): Promise<NamespaceMembers | undefined> {
    if (!this.#isHub() || !isFederated((await this.deps.caches.of('namespaces')).get(namespace))) return undefined;
    return (await import('./namespace-members.js')).namespaceMembers(namespace, user, this.deps);
  }

  stop(): void {
    void this.#hub?.then((hub) => hub.stop());
  }

  #isHub(): boolean {
    return this.deps.catalog.customType(CLUSTER_PROFILE_TYPE) !== undefined;
  }

  #load(): Promise<Hub> {
    return (this.#hub ??= import('./hub.js').then(({ Hub: Loaded }) => new Loaded(this.deps)));
  }
}

/** Multi-cluster Services in one member. This file assembles the parts, and decides what each change concerns. */
import { loadOnce } from '../../../../actors/node-links/feeds/follow-type.js';
import type { Clock } from '../../../../runtime/process/clock.js';
import type { Logger } from '../../../../runtime/process/logger.js';
import type { Random } from '../../../../runtime/process/random.js';
import type { Turn } from '../../../../runtime/process/turn.js';
import { WorkQueue } from '../../../../runtime/reconcile/work-queue.js';
import { backOffMs } from '../../../../schemas/back-off.js';
import {
  GATEWAY_KEY,
  type MemberServices as Published,
  serviceLimits,
} from '../../../../schemas/multicluster/multicluster-service.js';
import { StatusError } from '../../../../schemas/errors.js';
import { ipRangeText } from '../../../../schemas/go/ip-address.js';
import type { ServiceLinkState } from '../../../../schemas/messages/member-services.js';
import { keyOf, type ObjectKey } from '../../../../schemas/meta/object.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import type { MemberApi } from '../member-api.js';
import { messageOf } from '../work-status.js';
import { ClusterView } from './cluster-view.js';
import { GatewayRoutes } from './gateway-routes.js';
import { HubExchange, type HubExchangeDependencies } from './hub-exchange.js';
import { KnownPeers, type Peer, serviceKeysOf } from './known-peers.js';
import { ObjectWriter } from './object-writer.js';
import { OwnExports } from './own-exports.js';
import { OwnGateway } from './own-gateway.js';
import { PeerHealth } from './peer-health.js';
import type { OpenGateway } from './service-gateway.js';
import { ServiceReconciler } from './service-reconciler.js';

/** The queue's other keys are those of Services. */
const [HUB, GATEWAY] = ['hub', 'gateway'];
const CONCURRENCY = 4;
/** Collects the changes of a rollout into few commits at the hub. */
const PUBLISH_MS = 100;
const RETRY_FIRST_MS = 100;
const RETRY_MAX_MS = 30_000;
const WARN_AT_FAILURE = 6;

export interface MemberServicesDependencies {
  readonly name: string;
  readonly api: MemberApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly logger: Logger;
  readonly send: HubExchangeDependencies['send'];
  readonly openGateway: OpenGateway;
  readonly signal: AbortSignal;
}

export class MemberServices {
  readonly #queue: WorkQueue;
  readonly #failures = new Map<string, number>();
  readonly #view: ClusterView;
  readonly #own: OwnExports;
  readonly #peers: KnownPeers;
  readonly #health: PeerHealth;
  readonly #gateway: OwnGateway;
  readonly #exchange: HubExchange;
  readonly #reconciler: ServiceReconciler;
  /** The exports that the hub has stored. */
  #stored: ReadonlySet<ObjectKey> | undefined;
  #isDenied = false;

  constructor(private readonly deps: MemberServicesDependencies) {
    const { api, clock, signal } = deps;
    const queue = (this.#queue = new WorkQueue(clock, deps.turn, CONCURRENCY, (key) => this.#run(key)));
    const view = (this.#view = new ClusterView(api, signal, {
      onService: (key) => this.#handleService(key),
      onNamespace: (name) => this.#enqueueAll((key) => key.startsWith(`${name}/`)),
      onNodes: () => this.#handleGateway(),
      onPodAddress: (address) => this.#peers.servicesAt(address).forEach((key) => queue.add(key)),
      onDefined: () => queue.add(GATEWAY),
    }));
    const own = (this.#own = new OwnExports(view));
    const peers = (this.#peers = new KnownPeers(api, (name, before) => this.#handlePeer(name, before)));
    const health = (this.#health = new PeerHealth({
      clock,
      probe: async (peer) => (await gateway.open()).probe(peer),
      onChange: (name) => serviceKeysOf(peers.all.get(name)).forEach((key) => queue.add(key)),
    }));
    const writer = new ObjectWriter(api, () => formatTime(clock.now()));
    const routes = new GatewayRoutes({ view, own, peers, health, random: deps.random, key: () => gateway.key! });
    const open = () => deps.openGateway(routes);
    const gateway: OwnGateway = new OwnGateway({ api, view, writer, open, onChange: () => this.#enqueueAll(), signal });
    this.#gateway = gateway;
    const isStored = (key: ObjectKey) => this.#stored?.has(key);
    this.#reconciler = new ServiceReconciler({ name: deps.name, view, own, peers, health, gateway, writer, isStored });
    this.#exchange = new HubExchange({
      send: deps.send,
      peers,
      record: () => this.#record(),
      scope: () => this.#scope(),
      onStored: (record) => this.#handleStored(record),
    });
    signal.addEventListener('abort', () => {
      queue.stop();
      health.stop();
    });
    queue.add(GATEWAY);
  }

  /** Call with each reply to a heartbeat, and each notification of the hub. */
  handleHub(state: ServiceLinkState | undefined): void {
    // An agent that may not read its cluster keeps to its back-off.
    if (this.#exchange.handleState(state) && !this.#isDenied) this.#queue.add(HUB);
  }

  readonly #loadSaved = loadOnce(async () => {
    await Promise.all([this.#view.definitions.load(), this.#gateway.loadKey()]);
    await this.#peers.load();
  });

  /** Resolves with whether the member exports or imports anything. The view is complete then. */
  async #load(): Promise<boolean> {
    const view = this.#view;
    await this.#loadSaved();
    if (view.definitions.items.size > 0) await view.loadTypes();
    const isUsed = view.exports.items.size + view.imports.items.size > 0 || [...this.#peers.serviceKeys()].length > 0;
    if (isUsed || view.isLoaded) await view.loadAll();
    return view.isLoaded;
  }

  async #run(key: string): Promise<void> {
    try {
      const isUsed = await this.#load();
      if (key === HUB) {
        if (await this.#exchange.step()) this.#queue.add(HUB);
      } else if (isUsed) await (key === GATEWAY ? this.#reconcileGateway() : this.#reconciler.reconcile(key));
      this.#failures.delete(key);
      if (key === HUB) this.#isDenied = false;
    } catch (error) {
      if (key === HUB) this.#isDenied = error instanceof StatusError && error.code === 403;
      const failures = this.#failures.get(key) ?? 0;
      this.#failures.set(key, failures + 1);
      if (failures === WARN_AT_FAILURE && !this.deps.signal.aborted)
        this.deps.logger.warn({ subject: key, error: messageOf(error) }, 'failed to reconcile multi-cluster Services');
      this.#queue.addAfter(key, backOffMs(failures, RETRY_FIRST_MS, RETRY_MAX_MS));
    }
  }

  async #reconcileGateway(): Promise<void> {
    const gateway = this.#gateway;
    gateway.enforce();
    for (const [name, { services }] of this.#peers.all) {
      const isProbed = gateway.hasNetwork && services.exports.length > 0 && services.gateway?.addresses.length;
      this.#health.follow(name, isProbed ? services.gateway : undefined);
    }
    if (this.#own.published.size > 0) await gateway.serve();
  }

  #record(): Published {
    const [{ key }, view] = [this.#gateway, this.#view];
    const exports = view.isLoaded ? [...this.#own.published.values()] : [];
    const addresses = exports.length > 0 ? this.#gateway.addresses : [];
    const podRanges = exports.some(({ slices }) => slices) ? view.podRanges.map(ipRangeText) : undefined;
    return { exports, gateway: key && { fingerprint: key.fingerprint, addresses }, podRanges };
  }

  async #scope() {
    await this.#view.namespaces.load();
    return {
      namespaces: [...this.#view.namespaces.items.keys()].sort().slice(0, serviceLimits.namespacesMax),
      known: [...this.#peers.all.keys()].sort(),
      isExporting: this.#view.isLoaded && this.#own.published.size > 0,
    };
  }

  #handleStored({ exports }: Published): void {
    const stored = new Set(exports.map(({ namespace, name }) => keyOf(namespace, name)));
    for (const key of stored) if (!this.#stored?.has(key)) this.#queue.add(key);
    this.#stored = stored;
  }

  #handleService(key: ObjectKey): void {
    if (key === GATEWAY_KEY) return this.#handleGateway();
    const isExport = this.#own.invalidate(key);
    if (isExport) for (const other of [HUB, GATEWAY]) this.#queue.addAfter(other, PUBLISH_MS);
    if (isExport || this.#view.isImported(key) || this.#peers.exportsOf(key).length > 0) this.#queue.add(key);
  }

  #handlePeer(name: string, before: Peer | undefined): void {
    const peer = this.#peers.all.get(name);
    if (!peer) this.#health.follow(name, undefined);
    this.#gateway.enforce();
    if (name === this.deps.name) return this.#enqueueAll();
    for (const key of [HUB, GATEWAY, ...serviceKeysOf(before), ...serviceKeysOf(peer)]) this.#queue.add(key);
  }

  #handleGateway(): void {
    this.#gateway.invalidate();
    this.#queue.add(GATEWAY);
    this.#enqueueAll();
  }

  #enqueueAll(concerns: (key: ObjectKey) => boolean = () => true): void {
    const { exports, imports } = this.#view;
    this.#queue.addAfter(HUB, PUBLISH_MS);
    for (const key of [...exports.items.keys(), ...imports.items.keys(), ...this.#peers.serviceKeys()])
      if (concerns(key)) this.#queue.add(key);
  }
}

/** This member's gateway: its key, its address and its Service. Each is created when it is first needed. */
import { loadOnce } from '../../../../actors/node-links/feeds/follow-type.js';
import { AGENT_NAMESPACE, recordData, recordIn } from '../../../../schemas/federation/membership.js';
import type { ObjectKey } from '../../../../schemas/meta/object.js';
import { GATEWAY_KEY } from '../../../../schemas/multicluster/multicluster-service.js';
import type { MemberApi } from '../member-api.js';
import { messageOf } from '../work-status.js';
import type { ClusterView } from './cluster-view.js';
import { type GatewayAddresses, gatewayAddressesOf, gatewayService, gatewaySlice } from './gateway-objects.js';
import type { ObjectWriter } from './object-writer.js';
import type { GatewayKey, ServiceGateway, Target } from './service-gateway.js';

const keyRef = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'gateway-key', namespace: AGENT_NAMESPACE } };

export interface OwnGatewayDependencies {
  readonly api: MemberApi;
  readonly view: ClusterView;
  readonly writer: ObjectWriter;
  readonly open: () => Promise<ServiceGateway>;
  /** The key or the problem has changed. */
  readonly onChange: () => void;
  readonly signal: AbortSignal;
}

export class OwnGateway {
  key: GatewayKey | undefined;
  #gateway: ServiceGateway | undefined;
  #address: Promise<string> | undefined;
  #advertised: GatewayAddresses | undefined;
  #failure: string | undefined;

  constructor(private readonly deps: OwnGatewayDependencies) {
    deps.signal.addEventListener('abort', () => this.#gateway?.close());
  }

  async loadKey(): Promise<void> {
    const key = recordIn<GatewayKey>(await this.deps.api.get(keyRef));
    if (key?.certificatePem && key.keyPem && key.fingerprint) this.key = key as GatewayKey;
  }

  readonly open = loadOnce(async () => {
    const { api, open, onChange, signal } = this.deps;
    const gateway = (this.#gateway ??= await open());
    if (!this.key) {
      const key = gateway.newKey();
      await api.apply({ ...keyRef, data: recordData(key) });
      this.key = key;
      onChange();
    }
    if (signal.aborted) gateway.close();
    return gateway;
  });

  /** False if all nodes are simulated, or have only a loopback address. */
  get hasNetwork(): boolean {
    return this.#firstNode() !== undefined;
  }

  get addresses(): readonly string[] {
    return this.#advertise().addresses;
  }

  /** Why other members may be unable to connect. */
  get problem(): string | undefined {
    return this.#failure ?? this.#advertise().problem;
  }

  /** Call when a node or the gateway's Service has changed. */
  invalidate(): void {
    this.#address = this.#advertised = undefined;
  }

  enforce(): void {
    this.#gateway?.enforce();
  }

  /** Lets other members connect. Idempotent. */
  async serve(): Promise<void> {
    const before = this.#failure;
    try {
      await this.#serve();
      this.#failure = undefined;
    } catch (error) {
      this.#failure = `The gateway failed to start: ${messageOf(error)}`;
      throw error;
    } finally {
      if (this.#failure !== before) this.deps.onChange();
    }
  }

  async #serve(): Promise<void> {
    const { api, view, writer } = this.deps;
    const gateway = await this.open();
    if (!this.hasNetwork) return;
    const address = await this.#locate(gateway);
    const slice = gatewaySlice({ address, port: await gateway.serve(address) });
    await writer.apply(slice, view.slices.items.get(GATEWAY_KEY));
    if (!view.services.items.has(GATEWAY_KEY) && !(await api.get(gatewayService))) await api.apply(gatewayService);
  }

  /** Returns where this cluster's clients reach each target. Needs `hasNetwork`, unless there are no targets. */
  async listen(service: ObjectKey, targets: readonly Target[]): Promise<{ address: string; ports: number[] }> {
    const gateway = targets.length > 0 ? await this.open() : this.#gateway;
    const address = gateway && targets.length > 0 ? await this.#locate(gateway) : '';
    return { address, ports: (await gateway?.listen(address, service, targets)) ?? [] };
  }

  #advertise(): GatewayAddresses {
    const { services, nodes } = this.deps.view;
    return (this.#advertised ??= gatewayAddressesOf(services.items.get(GATEWAY_KEY), [...nodes.items.values()]));
  }

  #firstNode(): string | undefined {
    return [...this.deps.view.nodes.items.values()].find(({ internal }) => internal)?.internal;
  }

  #locate(gateway: ServiceGateway): Promise<string> {
    this.#address ??= gateway.addressToward(this.#firstNode()!).catch((error: unknown) => {
      this.#address = undefined;
      throw error;
    });
    return this.#address;
  }
}

/**
 * Manages the node's device plugins, such as those for GPUs. Plugins register, their devices become node resources, and
 * containers that request them get an allocation.
 */
import { join } from 'node:path';
import type { Clock } from '../../runtime/process/clock.js';
import { KeyedMutex } from '../../runtime/process/keyed-mutex.js';
import type { IResourceStatus } from '../../schemas/api/core-v1.js';
import type { PluginKind } from '../volumes/csi/plugin-registry.js';
import { GrpcClient } from '../../runtime/grpc/grpc-client.js';
import { GrpcServer } from '../../runtime/grpc/grpc-server.js';
import { choiceOf, type DeviceAllocation, DeviceCheckpoint, type Granted } from './device-checkpoint.js';
import { DEVICE_API, getOptions, register } from './device-messages.js';
import { DevicePlugin, type PluginOptions } from './device-plugin.js';

const TIMEOUT_MS = 10_000;

/** The number of devices by resource name: all of them (capacity) and the healthy ones (allocatable). */
export interface DeviceCounts {
  readonly capacity: Readonly<Record<string, string>>;
  readonly allocatable: Readonly<Record<string, string>>;
}

export interface DeviceRequest {
  readonly pod: string;
  readonly container: string;
  readonly isReusable: boolean;
  /** The requested count by resource name. Resources without a plugin are ignored. */
  readonly amounts: Readonly<Record<string, number>>;
}

/** The devices cannot be allocated at present. */
class DeviceError extends Error {
  override readonly name = 'DeviceError';
}

export class DevicePlugins implements PluginKind {
  /** By resource name. A disconnected plugin stays, with no healthy devices. */
  readonly #plugins = new Map<string, DevicePlugin>();
  readonly #server = new GrpcServer();
  readonly #mutex = new KeyedMutex();
  readonly #checkpoint: DeviceCheckpoint;

  constructor(
    private readonly directory: string,
    private readonly clock: Clock,
    private readonly onHealthChanged = () => {},
  ) {
    this.#checkpoint = new DeviceCheckpoint(join(directory, 'troupe-devices.json'));
  }

  /** Creates kubelet.sock. Plugins register again when they see a new socket. */
  async open(): Promise<void> {
    await this.#checkpoint.open();
    this.#server.answer(register, async ({ version = '', endpoint = '', resource = '', options }) => {
      if (version !== DEVICE_API) throw new Error(`requested API version "${version}" is not supported by kubelet`);
      this.#follow(resource, new GrpcClient(join(this.directory, endpoint), this.clock), options ?? {});
      return {};
    });
    await this.#server.listen(join(this.directory, 'kubelet.sock'));
  }

  /** Registers a plugin that was discovered through its own socket. */
  async add(resource: string, endpoint: string): Promise<void> {
    const client = new GrpcClient(endpoint, this.clock);
    this.#follow(resource, client, await client.call(getOptions, {}, TIMEOUT_MS));
  }

  remove(resource: string): void {
    this.#plugins.get(resource)?.close();
  }

  stop(): void {
    this.#server.close();
    for (const plugin of this.#plugins.values()) plugin.close();
  }

  get counts(): DeviceCounts {
    const names = new Set([...this.#checkpoint.all.map(({ resource }) => resource), ...this.#plugins.keys()]);
    const count = (of: 'all' | 'healthy') =>
      Object.fromEntries([...names].map((name) => [name, String(this.#plugins.get(name)?.[of].length ?? 0)]));
    return { capacity: count('all'), allocatable: count('healthy') };
  }

  get allocations(): readonly DeviceAllocation[] {
    return this.#checkpoint.all;
  }

  /** The IDs of each resource's healthy devices, whether or not they are allocated. */
  get healthy(): readonly { readonly resource: string; readonly ids: readonly string[] }[] {
    return [...this.#plugins].flatMap(([resource, { healthy: ids }]) => (ids.length > 0 ? [{ resource, ids }] : []));
  }

  /** The health of a container's devices. It is unknown until their plugin has registered with this agent. */
  healthOf(pod: string, container: string): IResourceStatus[] {
    const own = this.#checkpoint.all.filter((each) => each.pod === pod && each.container === container);
    return own.map(({ resource: name, ids }) => {
      const plugin = this.#plugins.get(name);
      const healthOf = (id: string) => (!plugin ? 'Unknown' : plugin.healthy.includes(id) ? 'Healthy' : 'Unhealthy');
      return { name, resources: ids.map((resourceID) => ({ resourceID, health: healthOf(resourceID) })) };
    });
  }

  /** Returns the same devices each time while the pod exists. Throws DeviceError or GrpcError. */
  async grant(request: DeviceRequest): Promise<readonly Granted[]> {
    const granted: Granted[] = [];
    for (const [resource, amount] of Object.entries(request.amounts)) {
      const isKnown = this.#plugins.has(resource) || this.#checkpoint.all.some((each) => each.resource === resource);
      if (!isKnown || amount === 0) continue;
      granted.push(await this.#mutex.run(resource, () => this.#grantOne(request, resource, amount)));
    }
    return granted;
  }

  forget(pod: string): Promise<void> {
    return this.#checkpoint.forget(pod);
  }

  async #grantOne(request: DeviceRequest, resource: string, amount: number): Promise<Granted> {
    const { pod, container, isReusable } = request;
    const key = { pod, container, resource };
    const plugin = this.#plugins.get(resource);
    if (!plugin) throw new DeviceError(`cannot allocate unregistered device ${resource}`);
    const existing = this.#checkpoint.find(key);
    if (existing?.ids.every((id) => plugin.healthy.includes(id))) {
      await plugin.prepareStart(existing.ids);
      return existing.granted;
    }
    if (existing)
      throw new DeviceError(
        `previously allocated devices are no longer healthy; cannot allocate unhealthy devices ${resource}`,
      );
    const { reused, available } = choiceOf(this.#checkpoint.all, plugin.healthy, key);
    if (available.length < amount) {
      const counts = `Requested: ${amount}, Available: ${available.length}`;
      throw new DeviceError(`requested number of devices unavailable for ${resource}. ${counts}`);
    }
    const included = reused.slice(0, amount);
    const preferred = await plugin.prefer(available, included, amount);
    const ids = [...new Set([...included, ...preferred, ...available])].slice(0, amount);
    const granted = await plugin.allocate(ids);
    await this.#checkpoint.add({ ...key, isPassing: isReusable, ids, granted });
    await plugin.prepareStart(ids);
    return granted;
  }

  #follow(resource: string, client: GrpcClient, options: PluginOptions): void {
    this.#plugins.get(resource)?.close();
    const plugin = new DevicePlugin(client, options);
    this.#plugins.set(resource, plugin);
    void plugin.follow(this.onHealthChanged);
  }
}

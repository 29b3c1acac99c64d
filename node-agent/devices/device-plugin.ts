/** The client for one device plugin. It tracks the plugin's devices and allocates them to containers. */
import type { GrpcClient } from '../../runtime/grpc/grpc-client.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { Granted } from './device-checkpoint.js';
import { allocate, listAndWatch, preferredAllocation, preStartContainer } from './device-messages.js';

const CALL_MS = 30_000;
const HEALTHY = 'Healthy';

export interface PluginOptions {
  readonly preStart?: boolean | undefined;
  readonly preference?: boolean | undefined;
}

export class DevicePlugin {
  /** The IDs of all its devices. */
  all: readonly string[] = [];
  healthy: readonly string[] = [];

  constructor(
    private readonly client: GrpcClient,
    private readonly options: PluginOptions,
  ) {}

  /** Watches the plugin's devices and resolves when the plugin has disconnected. `onChange` is for `healthy`. */
  async follow(onChange: () => void): Promise<void> {
    const setHealthy = (ids: readonly string[]) => {
      if (deepEqual(ids, this.healthy)) return;
      this.healthy = ids;
      onChange();
    };
    await this.client
      .listen(listAndWatch, {}, ({ devices = [] }) => {
        this.all = devices.map(({ id = '' }) => id);
        setHealthy(devices.filter(({ health }) => health === HEALTHY).map(({ id = '' }) => id));
      })
      .catch(() => {}); // A broken stream also just means that the plugin is gone.
    setHealthy([]);
  }

  /** `included` is a subset of `available` that must be part of the result. Throws GrpcError. */
  async prefer(available: readonly string[], included: readonly string[], size: number): Promise<readonly string[]> {
    if (!this.options.preference || available.length <= size) return [];
    const request = { containers: [{ available, included, size }] };
    const { containers = [] } = await this.client.call(preferredAllocation, request, CALL_MS);
    return (containers[0]?.ids ?? []).filter((id) => available.includes(id));
  }

  /** Throws GrpcError. */
  async allocate(ids: readonly string[]): Promise<Granted> {
    const { containers = [] } = await this.client.call(allocate, { containers: [{ ids }] }, CALL_MS);
    const { env = {}, mounts = [], devices = [], cdi = [] } = containers[0] ?? {};
    return {
      env,
      mounts: mounts.map(({ hostPath = '', containerPath = '', readOnly = false }) => ({
        hostPath,
        containerPath,
        readOnly,
      })),
      devices: devices.map(({ hostPath = '', containerPath = '', permissions = 'mrw' }) => ({
        hostPath,
        containerPath,
        permissions,
      })),
      cdi: cdi.map(({ name = '' }) => name),
    };
  }

  /** Called before each start of a container with devices. Throws GrpcError. */
  async prepareStart(ids: readonly string[]): Promise<void> {
    if (this.options.preStart) await this.client.call(preStartContainer, { ids }, CALL_MS);
  }

  close(): void {
    this.client.close();
  }
}

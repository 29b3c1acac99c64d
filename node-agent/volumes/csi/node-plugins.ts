/**
 * The node's CSI, DRA and device plugins. Nothing is loaded and the machine is not modified until a pod first mounts the
 * kubelet directory.
 */
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { NodeUpProtocol } from '../../../schemas/messages/node-link.js';
import type { RootWork } from '../../root-work/root-tasks.js';
import type { DraDrivers } from '../../claims/dra-drivers.js';
import type { PodResourceSources } from '../../devices/pod-resources.js';
import type { DevicePlugins } from '../../devices/device-plugins.js';
import type { CsiVolumes } from './csi-volumes.js';
import { isOwnedBy, kubeletDirectory } from './kubelet-directory.js';
import type { OpenPlugins } from './open-plugins.js';

export type DriverReport = Parameters<NodeUpProtocol['storageDrivers']>[0];

export interface NodePluginsDependencies {
  /** The cluster's data directory, which identifies the owner of the kubelet directory. */
  readonly dataDirectory: string;
  /** Defaults to the kubelet directory. */
  readonly root?: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly asRoot: RootWork;
  readonly bootId: string;
  /** Reports the registered CSI drivers to the API. Throws on failure. */
  readonly reportDrivers: (drivers: DriverReport) => Promise<void>;
  /** Deletes this node's ResourceSlices of a DRA driver. Throws on failure. */
  readonly removeSlices: (driver: string) => Promise<void>;
  readonly podResources: PodResourceSources;
  /** A DRA driver has registered, or the health of a device has changed. */
  readonly onDevicesChanged: () => void;
}

export class NodePlugins {
  readonly #root: string;
  #opening: Promise<OpenPlugins> | undefined;
  #open: OpenPlugins | undefined;
  #lastError = '';

  constructor(private readonly deps: NodePluginsDependencies) {
    this.#root = deps.root ?? kubeletDirectory;
  }

  /** Resumes the plugins if an earlier agent claimed the kubelet directory. */
  async resume(): Promise<void> {
    if (await isOwnedBy(this.#root, this.deps.dataDirectory)) await this.#opened().catch(() => {});
  }

  /**
   * Called when a pod mounts this host path, in case the pod is a plugin. The mount proceeds even if plugins cannot be
   * enabled, since other software uses the path too.
   */
  async onHostPathMount(path: string): Promise<void> {
    if (path !== this.#root && !path.startsWith(`${this.#root}/`)) return;
    if (path.startsWith(`${this.#root}/seccomp`)) return;
    await this.#opened().catch(() => {});
  }

  /** Undefined until plugins are enabled. */
  get volumes(): CsiVolumes | undefined {
    return this.#open?.volumes;
  }

  /** For the node status. Undefined until plugins are enabled. */
  get volumesInUse(): readonly string[] | undefined {
    return this.#open?.volumes.inUse;
  }

  get devices(): DevicePlugins | undefined {
    return this.#open?.devices;
  }

  get claimDrivers(): DraDrivers | undefined {
    return this.#open?.claimDrivers;
  }

  /** Releases a pod's CSI volumes and devices. Can be retried after a failure. */
  async releasePod(podUid: string): Promise<void> {
    await this.#open?.volumes.tearDown(podUid);
    await this.#open?.devices.forget(podUid);
  }

  stop(): void {
    this.#open?.stop();
  }

  #opened(): Promise<OpenPlugins> {
    this.#opening ??= this.#start().catch((error: Error) => {
      this.#opening = undefined;
      if (error.message !== this.#lastError)
        this.deps.logger.warn({ why: error.message }, 'failed to enable CSI and device plugins');
      this.#lastError = error.message;
      throw error;
    });
    return this.#opening;
  }

  async #start(): Promise<OpenPlugins> {
    const { OpenPlugins: Plugins } = await import('./open-plugins.js');
    this.#open = await Plugins.open(this.#root, this.deps);
    return this.#open;
  }
}

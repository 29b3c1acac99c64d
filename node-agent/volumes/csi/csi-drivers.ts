/** Tracks the CSI drivers on this node and reports them to the API. */
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { GrpcClient } from '../../../runtime/grpc/grpc-client.js';
import { VolumeError } from '../pod-volumes.js';
import { CsiDriver } from './csi-driver.js';
import type { DriverReport } from './node-plugins.js';
import type { PluginKind } from './plugin-registry.js';

const RETRY_MS = 10_000;
/** Drivers are reported again periodically, because deleting the Node also deletes that information. */
const RESYNC_MS = 300_000;

export class CsiDrivers implements PluginKind {
  readonly #drivers = new Map<string, CsiDriver>();
  #reportTimer: Timer | undefined;
  #isStopped = false;

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
    private readonly report: (drivers: DriverReport) => Promise<void>,
  ) {}

  /** Throws VolumeError if the driver is not registered (yet). */
  get(name: string): CsiDriver {
    const driver = this.#drivers.get(name);
    if (driver) return driver;
    throw new VolumeError(`driver name ${name} not found in the list of registered CSI drivers`);
  }

  async add(name: string, endpoint: string, versions: readonly string[]): Promise<void> {
    if (!versions.some((version) => /^v?1(\.|$)/.test(version)))
      throw new Error(`driver ${name} supports CSI versions ${versions.join(', ')}, but this node requires 1.x`);
    const client = new GrpcClient(endpoint, this.clock);
    const driver = await CsiDriver.connect(name, client).catch((error: unknown) => {
      client.close();
      throw error;
    });
    this.#drivers.get(name)?.close();
    this.#drivers.set(name, driver);
    await this.#reportAll();
  }

  remove(name: string): void {
    this.#drivers.get(name)?.close();
    this.#drivers.delete(name);
    void this.#reportAll();
  }

  stop(): void {
    this.#isStopped = true;
    this.#reportTimer?.cancel();
    for (const driver of this.#drivers.values()) driver.close();
  }

  /** Never rejects: pods can use the drivers even while the API is unreachable. */
  async #reportAll(): Promise<void> {
    this.#reportTimer?.cancel();
    const all = [...this.#drivers.values()];
    const topology = Object.assign({}, ...all.map((driver) => driver.topology)) as Record<string, string>;
    let retryMs = RESYNC_MS;
    try {
      await this.report({ drivers: all.map(({ node }) => node), topology });
    } catch (error) {
      this.logger.warn({ error: (error as Error).message }, 'failed to report CSI drivers to the API; will retry');
      retryMs = RETRY_MS;
    }
    this.#reportTimer?.cancel();
    if (!this.#isStopped) this.#reportTimer = this.clock.after(retryMs, () => void this.#reportAll());
  }
}

/** Tracks the DRA drivers on this node, and has the ResourceSlices of one that has gone away deleted. */
import { readFile } from 'node:fs/promises';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { PluginKind } from '../volumes/csi/plugin-registry.js';
import type { ClaimDriver, DeviceHealth } from './claim-host.js';
import { DRA_VERSIONS, HEALTH_SERVICES } from './dra-messages.js';
import { DraPlugin } from './dra-plugin.js';
import { ReportedHealth } from './reported-health.js';

const CHECK_INTERVAL_MS = 5_000;
/** As in the kubelet: long enough for a driver's pod to be replaced without its devices disappearing. */
const ABSENCE_MS = 30_000;
const DRIVER_NAME = /^[a-z0-9]([-a-z0-9.]{0,61}[a-z0-9])?$/i;

interface DraDriversDependencies {
  /** Lists the drivers that may have slices, so that one which goes away while no agent runs is noticed too. */
  readonly file: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Deletes a driver's ResourceSlices for this node. Throws on failure. */
  readonly removeSlices: (driver: string) => Promise<void>;
  /** A driver has registered, or the health of a device has changed. */
  readonly onDevicesChanged: () => void;
}

interface Driver {
  readonly plugin: DraPlugin;
  readonly health: ReportedHealth;
  seenMs: number;
}

export class DraDrivers implements PluginKind {
  readonly #drivers = new Map<string, Driver>();
  #timer: Timer | undefined;
  #saving = Promise.resolve();
  #isStopped = false;

  constructor(private readonly deps: DraDriversDependencies) {}

  async open(): Promise<void> {
    const saved = await readFile(this.deps.file, 'utf8').catch(() => '');
    for (const name of saved.split('\n')) if (DRIVER_NAME.test(name)) this.#track(name);
  }

  find(name: string): ClaimDriver | undefined {
    const plugin = this.#drivers.get(name)?.plugin;
    return plugin?.isRegistered ? plugin : undefined;
  }

  healthOf(driver: string, pool: string, device: string): DeviceHealth | undefined {
    return this.#drivers.get(driver)?.health.of(pool, device);
  }

  async add(name: string, path: string, services: readonly string[]): Promise<void> {
    if (!DRIVER_NAME.test(name)) throw new Error(`${JSON.stringify(name)} is not a valid name for a DRA driver`);
    const version = DRA_VERSIONS.find((each) => services.includes(`${each}.DRAPlugin`));
    if (!version)
      throw new Error(`driver ${name} supports ${services.join(', ')}, but this node requires v1.DRAPlugin`);
    const healthService = HEALTH_SERVICES.find((each) => services.includes(each));
    const { plugin, health } = this.#track(name);
    plugin.register({ path, version, healthService });
    if (healthService && !this.#isStopped) health.follow(path, healthService);
    await this.#save();
    this.deps.onDevicesChanged();
  }

  remove(name: string): void {
    this.#drivers.get(name)?.plugin.unregister();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    for (const { health } of this.#drivers.values()) health.stop();
  }

  /** Makes a new entry, by which a check in progress notices that the driver is back. */
  #track(name: string): Driver {
    const { clock, onDevicesChanged } = this.deps;
    const { plugin = new DraPlugin(name, clock), health = new ReportedHealth(clock, onDevicesChanged) } =
      this.#drivers.get(name) ?? {};
    const driver = { plugin, health, seenMs: clock.monotonic() };
    this.#drivers.set(name, driver);
    this.#schedule();
    return driver;
  }

  #schedule(): void {
    if (this.#isStopped || this.#drivers.size === 0) return;
    this.#timer ??= this.deps.clock.after(CHECK_INTERVAL_MS, () => void this.#check());
  }

  /** Never rejects. */
  async #check(): Promise<void> {
    const { clock, logger, removeSlices } = this.deps;
    for (const [name, driver] of Array.from(this.#drivers)) {
      const endpoint = await driver.plugin.findEndpoint();
      if (endpoint) driver.seenMs = clock.monotonic();
      if (endpoint?.healthService && !this.#isStopped) driver.health.follow(endpoint.path, endpoint.healthService);
      driver.health.expire();
      if (clock.monotonic() - driver.seenMs < ABSENCE_MS || this.#drivers.get(name) !== driver) continue;
      try {
        await removeSlices(name);
        // A driver that has registered meanwhile notices the deletion and publishes its slices again.
        if (this.#drivers.get(name) !== driver) continue;
        this.#drivers.delete(name);
        driver.health.stop();
        this.deps.onDevicesChanged();
        await this.#save();
      } catch (error) {
        logger.debug({ driver: name, error: (error as Error).message }, 'failed to delete ResourceSlices; will retry');
      }
    }
    this.#timer = undefined;
    this.#schedule();
  }

  #save(): Promise<void> {
    const write = () => writeFileAtomic(this.deps.file, [...this.#drivers.keys()].join('\n'), 0o600);
    return (this.#saving = this.#saving.then(write, write));
  }
}

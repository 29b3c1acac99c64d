/** Tracks the DRA drivers on this node, and has the ResourceSlices of one that has gone away deleted. */
import { readFile } from 'node:fs/promises';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { PluginKind } from '../volumes/csi/plugin-registry.js';
import type { ClaimDriver } from './claim-host.js';
import { DRA_VERSIONS } from './dra-messages.js';
import { DraPlugin } from './dra-plugin.js';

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
}

export class DraDrivers implements PluginKind {
  readonly #drivers = new Map<string, { readonly plugin: DraPlugin; seenMs: number }>();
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

  async add(name: string, path: string, services: readonly string[]): Promise<void> {
    if (!DRIVER_NAME.test(name)) throw new Error(`${JSON.stringify(name)} is not a valid name for a DRA driver`);
    const version = DRA_VERSIONS.find((each) => services.includes(`${each}.DRAPlugin`));
    if (!version)
      throw new Error(`driver ${name} supports ${services.join(', ')}, but this node requires v1.DRAPlugin`);
    this.#track(name).register({ path, version });
    await this.#save();
  }

  remove(name: string): void {
    this.#drivers.get(name)?.plugin.unregister();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #track(name: string): DraPlugin {
    const { clock } = this.deps;
    const plugin = this.#drivers.get(name)?.plugin ?? new DraPlugin(name, clock);
    this.#drivers.set(name, { plugin, seenMs: clock.monotonic() });
    this.#schedule();
    return plugin;
  }

  #schedule(): void {
    if (this.#isStopped || this.#drivers.size === 0) return;
    this.#timer ??= this.deps.clock.after(CHECK_INTERVAL_MS, () => void this.#check());
  }

  /** Never rejects. */
  async #check(): Promise<void> {
    const { clock, logger, removeSlices } = this.deps;
    for (const [name, driver] of Array.from(this.#drivers)) {
      if (await driver.plugin.findEndpoint()) driver.seenMs = clock.monotonic();
      if (clock.monotonic() - driver.seenMs < ABSENCE_MS || this.#drivers.get(name) !== driver) continue;
      try {
        await removeSlices(name);
        // A driver that has registered meanwhile notices the deletion and publishes its slices again.
        if (this.#drivers.get(name) === driver) this.#drivers.delete(name);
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

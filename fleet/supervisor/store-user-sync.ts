/** Copies the fleet's Redis users to the servers of `troupe store add` whenever machines are added or removed. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { FleetDirectory } from '../state/fleet-directory.js';

const RETRY_MS = 5_000;

export class StoreUserSync {
  #wanted = '';
  #copied = '';
  #isRunning = false;
  #isStopped = false;

  constructor(
    private readonly directory: FleetDirectory,
    private readonly ports: { readonly clock: Clock; readonly logger: Logger },
  ) {}

  /** Call it after the local Redis has loaded `users`, the content of its ACL file. Retries in the background. */
  update(users: string): void {
    this.#wanted = users;
    if (!this.#isRunning) void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#copied !== this.#wanted && !this.#isStopped) {
      const wanted = this.#wanted;
      if (await this.#copy()) this.#copied = wanted;
      else await sleep(this.ports.clock, RETRY_MS);
    }
    this.#isRunning = false;
  }

  async #copy(): Promise<boolean> {
    const { directory, ports } = this;
    const { readStoreMap } = await import('../store/read-store-map.js'); // Workers never load it.
    const map = await readStoreMap(directory).catch(() => undefined); // Redis may still be starting.
    if (!map) return false;
    if (map.servers.length === 0) return true;
    try {
      await (await import('../store/store-servers.js')).syncUsers({ fleet: directory.directory });
      return true;
    } catch (error) {
      ports.logger.warn({ error: (error as Error).message }, 'failed to copy the Redis users to a store server');
      return false;
    }
  }
}

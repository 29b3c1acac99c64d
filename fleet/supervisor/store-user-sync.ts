/** Copies the fleet's Redis users to the servers of `troupe store add` whenever machines are added or removed. */
import { Pending, waitFor } from '../../client/wait-for.js';
import type { Clock } from '../../runtime/process/clock.js';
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
    const retry = { deadlineMs: Infinity, intervalMs: RETRY_MS, clock: this.ports.clock };
    while (this.#isStale()) await waitFor(retry, () => this.#sync());
    this.#isRunning = false;
  }

  #isStale(): boolean {
    return this.#copied !== this.#wanted && !this.#isStopped;
  }

  async #sync(): Promise<Pending | undefined> {
    if (!this.#isStale()) return undefined;
    const wanted = this.#wanted;
    if (!(await this.#copy())) return new Pending();
    this.#copied = wanted;
    return undefined;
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

/** Holds the fleet configuration and reloads it when its file changes. */
import { existsSync, statSync } from 'node:fs';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Fleet, fleetSecretFiles } from '../../schemas/fleet/machines.js';
import { FleetDirectory } from '../state/fleet-directory.js';

/** Short, because new API connections wait until a leaving node has released the virtual IP. */
const POLL_INTERVAL_MS = 500;

export class FleetFile {
  readonly #directory: FleetDirectory;
  #fleet: Fleet;
  /** The modification time at the last read. It starts at 0, so the first poll reads the file again. */
  #changedMs = 0;

  /** Throws one line with the cause and the fix. */
  constructor(
    file: string,
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {
    this.#directory = new FleetDirectory(file);
    this.#fleet = this.#directory.read();
    this.#schedulePoll();
  }

  get fleet(): Fleet {
    return this.#fleet;
  }

  /** Reads a secret that `init` stored next to the fleet file. Undefined if it does not exist. */
  secret(name: keyof typeof fleetSecretFiles): string | undefined {
    return existsSync(this.#directory.path(name)) ? this.#directory.secret(name) : undefined;
  }

  #schedulePoll(): void {
    this.clock.after(POLL_INTERVAL_MS, () => {
      try {
        this.#read();
      } catch (error) {
        this.logger.warn(
          { file: this.#directory.file, error: (error as Error).message },
          'failed to read the fleet file',
        );
      }
      this.#schedulePoll();
    });
  }

  /** The previous configuration stays in effect until the new one can be read. */
  #read(): void {
    const { mtimeMs } = statSync(this.#directory.file);
    if (mtimeMs === this.#changedMs) return;
    this.#fleet = this.#directory.read();
    this.#changedMs = mtimeMs;
  }
}

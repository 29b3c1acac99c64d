/** The fleet as this machine's file has it, read again when the file changes. */
import { existsSync, statSync } from 'node:fs';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Fleet, secretsBeside } from '../../schemas/fleet/machines.js';
import { FleetFolder } from '../state/fleet-folder.js';

const LOOK_EVERY_MS = 2_000;

export class FleetFile {
  readonly #folder: FleetFolder;
  #fleet: Fleet;
  /** The time of the file that was read last; the first look reads it once more. */
  #changedMs = 0;

  /** Throws one line that says what to do. */
  constructor(
    file: string,
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {
    this.#folder = new FleetFolder(file);
    this.#fleet = this.#folder.read();
    this.#again();
  }

  get fleet(): Fleet {
    return this.#fleet;
  }

  /** A file that `init` has put beside it; undefined where there is none. */
  secret(name: keyof typeof secretsBeside): string | undefined {
    return existsSync(this.#folder.path(name)) ? this.#folder.secret(name) : undefined;
  }

  #again(): void {
    this.clock.after(LOOK_EVERY_MS, () => {
      try {
        this.#read();
      } catch (error) {
        this.logger.warn(
          { file: this.#folder.file, error: (error as Error).message },
          'the file of the fleet is not read',
        );
      }
      this.#again();
    });
  }

  /** The old one stays in force until the new one can be read. */
  #read(): void {
    const { mtimeMs } = statSync(this.#folder.file);
    if (mtimeMs === this.#changedMs) return;
    this.#fleet = this.#folder.read();
    this.#changedMs = mtimeMs;
  }
}

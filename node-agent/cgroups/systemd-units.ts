/**
 * Configures the units behind pods' cgroups. With the systemd driver, systemd owns those cgroups and rewrites their
 * files from the units' properties, for example at `daemon-reload`. All configuration is in /run, so a boot clears it.
 */
import { existsSync } from 'node:fs';
import { mkdir, rename, rm, rmdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type ProgramError, runProgram } from '../../runtime/programs/run-program.js';
import { directoriesIn } from './cgroup-tree.js';

/** Rejects with systemctl's message. */
export type Systemctl = (args: readonly string[]) => Promise<void>;

const DROP_IN = '50-troupe.conf';
/** A name that ends in a dash applies to all units with that prefix (systemd.unit(5)). */
const SLICES_DROP_IN = `system/troupe-.slice.d/${DROP_IN}`;
/** Where `systemctl set-property --runtime` stores properties. They outlive their unit. */
const PROPERTIES = 'system.control';
/** Longer than a `daemon-reload` takes on a small machine with many units. */
const TIMEOUT_MS = 120_000;
/** Keeps each command line short, and each call within its timeout. */
const UNITS_PER_CALL = 100;

const runSystemctl: Systemctl = async (args) => {
  // For other users, polkit would log a denial or prompt for a password.
  if (process.getuid?.() !== 0) throw new Error('changing a systemd unit requires root');
  await runProgram('systemctl', args, { deadlineMs: TIMEOUT_MS }).catch(({ stderr, message }: ProgramError) => {
    throw new Error(`systemctl ${args[0]} failed: ${stderr.trim() || message}`);
  });
};

/** All methods are idempotent, and those that change something require root. */
export class SystemdUnits {
  constructor(
    private readonly directory = '/run/systemd',
    private readonly systemctl = runSystemctl,
  ) {}

  /** False also in a container on a machine with systemd. */
  get isRunning(): boolean {
    return existsSync(join(this.directory, 'system'));
  }

  hasProperties(unit: string): boolean {
    return existsSync(this.#propertiesOf(unit));
  }

  setProperties(unit: string, properties: readonly string[]): Promise<void> {
    return this.systemctl(['set-property', '--runtime', '--', unit, ...properties]);
  }

  /**
   * Keeps `memory.oom.group` set across reloads, with systemd 253 or later. `set-property` refuses OOMPolicy for a
   * running scope, but a reload reads drop-ins before it rewrites the cgroup. Without CollectMode, the scope of each
   * killed container would stay as a failed unit.
   */
  keepGroupOomKill(scope: string): Promise<void> {
    const text = '[Unit]\nCollectMode=inactive-or-failed\n\n[Scope]\nOOMPolicy=kill\n';
    return writeDropIn(join(this.#propertiesOf(scope), DROP_IN), text);
  }

  /** Makes systemd stop each pod slice that it loads from now on as soon as the slice's last container has exited. */
  stopSlicesWhenEmpty(): Promise<void> {
    return writeDropIn(join(this.directory, SLICES_DROP_IN), '[Unit]\nStopWhenUnneeded=yes\n');
  }

  /** Undoes `stopSlicesWhenEmpty`. */
  async removeSlicesDropIn(): Promise<void> {
    const file = join(this.directory, SLICES_DROP_IN);
    await rm(file, { force: true });
    await rmdir(dirname(file)).catch(() => {}); // An administrator may have added files.
  }

  /** Also kills what runs in the units. Rejects instead of canceling the start of a container in one of them. */
  async stop(units: readonly string[]): Promise<void> {
    for (let first = 0; first < units.length; first += UNITS_PER_CALL)
      await this.systemctl(['stop', '--job-mode=fail', '--', ...units.slice(first, first + UNITS_PER_CALL)]);
  }

  /** Deletes the properties of scopes that have exited, and of the slices that `isGone` selects. */
  async forgetUnits(isGone: (slice: string) => boolean): Promise<void> {
    for (const name of directoriesIn(join(this.directory, PROPERTIES))) {
      const unit = name.slice(0, -'.d'.length);
      const isStale = unit.endsWith('.scope')
        ? !existsSync(join(this.directory, 'transient', unit)) && existsSync(join(this.#propertiesOf(unit), DROP_IN))
        : isGone(unit);
      if (isStale) await rm(this.#propertiesOf(unit), { recursive: true, force: true });
    }
  }

  #propertiesOf(unit: string): string {
    return join(this.directory, PROPERTIES, `${unit}.d`);
  }
}

/** systemd sees the whole file or none, since it reads only names that end in `.conf`. */
async function writeDropIn(file: string, text: string): Promise<void> {
  if (existsSync(file)) return;
  await mkdir(dirname(file), { recursive: true, mode: 0o755 });
  await writeFile(`${file}.new`, text, { mode: 0o644 });
  await rename(`${file}.new`, file).catch((error: unknown) => {
    if (!existsSync(file)) throw error; // Otherwise a concurrent call has renamed it.
  });
}

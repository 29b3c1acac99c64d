/** Knows which directories of a node are volumes, and loads the meter only on a node that has one. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '../../runtime/process/clock.js';
import type { StartAsRoot } from '../../runtime/process/root-process.js';
import type { VolumeSize } from '../../schemas/messages/volume-usage.js';
import { DELETED, parseName, withPrefix } from './directory-names.js';
import { asDeletedClaim, parseRetained } from './unclaimed-names.js';
import type { MeteredDirectory, VolumeMeter } from './volume-meter.js';

interface VolumeDirectoryEntry extends MeteredDirectory {
  readonly volume: string;
  readonly isDeleted: boolean;
}

export interface MeasuredVolume extends VolumeDirectoryEntry {
  readonly size: VolumeSize;
}

export interface VolumeSizesOptions {
  /** The parents of the claims' volumes, and of the stacks' volumes without a claim. */
  readonly claimedRoot: string;
  readonly unclaimedRoot: string;
  readonly clock: Clock;
  readonly startAsRoot?: StartAsRoot | undefined;
}

/** How old a size may get while nobody asks for it, and when somebody does. */
const IDLE_AGE_MAX_MS = 300_000;
const QUERIED_AGE_MAX_MS = 5_000;
/** A query waits this long for new sizes, and then gets the last ones. */
const QUERY_WAIT_MS = 1_000;

const namesIn = (directory: string): string[] => (existsSync(directory) ? readdirSync(directory) : []);

export class VolumeSizes {
  #meter: Promise<VolumeMeter> | undefined;

  constructor(private readonly options: VolumeSizesOptions) {}

  /** Call it every few seconds. Rejects if the volumes cannot be listed. */
  async keepCurrent(): Promise<void> {
    if (this.#directories().length > 0) await (await this.#open()).refresh(IDLE_AGE_MAX_MS);
  }

  /** Includes the trash. */
  async list(): Promise<MeasuredVolume[]> {
    if (this.#directories().length === 0) return [];
    const meter = await this.#open();
    await meter.refreshBriefly(QUERIED_AGE_MAX_MS, QUERY_WAIT_MS);
    return this.#directories().map((directory) => ({ ...directory, size: meter.sizeOf(directory.path) }));
  }

  stop(): void {
    this.#meter?.then((meter) => meter.stop()).catch(() => {});
  }

  #directories(): VolumeDirectoryEntry[] {
    const { claimedRoot, unclaimedRoot } = this.options;
    const names = namesIn(claimedRoot);
    const claimed = (name: string, isDeleted: boolean): VolumeDirectoryEntry | [] => {
      const volume = parseName(name)?.volume;
      const path = join(claimedRoot, isDeleted ? DELETED + name : name);
      return volume ? { volume, path, isDeleted, isFinal: isDeleted } : [];
    };
    const unclaimed = (name: string): VolumeDirectoryEntry | [] => {
      const retained = parseRetained(name);
      const path = join(unclaimedRoot, name);
      return retained ? { volume: asDeletedClaim(retained).volume, path, isDeleted: true, isFinal: false } : [];
    };
    return [
      ...names.flatMap((name) => claimed(name, false)),
      ...withPrefix(names, DELETED).flatMap((name) => claimed(name, true)),
      ...namesIn(unclaimedRoot).flatMap(unclaimed),
    ];
  }

  #open(): Promise<VolumeMeter> {
    const { clock, startAsRoot } = this.options;
    return (this.#meter ??= Promise.all([import('./volume-meter.js'), import('./measure-tree.js')]).then(
      ([{ VolumeMeter: Meter }, { createTreeMeasurer }]) =>
        new Meter(() => this.#directories(), createTreeMeasurer(startAsRoot), clock),
    ));
  }
}

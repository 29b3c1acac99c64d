/**
 * Applies pod-level cgroup settings. A runtime creates a pod's cgroup without any, so requests would otherwise have no
 * effect between pods.
 */
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { PodCgroupResources } from '../../schemas/kinds/pod/pod-cgroup-resources.js';
import { readCounters } from './cgroup-counters.js';
import { valuesOf } from './cgroup-files.js';
import { podCgroupPath } from './cgroup-paths.js';
import {
  cpuSettings,
  hasSetting,
  memorySetting,
  type Setting,
  sharesOfWeight,
  weightSetting,
} from './cgroup-settings.js';
import { CGROUP_MOUNT, directoriesIn, isUnifiedMount, textOf } from './cgroup-tree.js';
import { forgetStoppedUnits } from './pod-cgroup.js';
import { SystemdUnits } from './systemd-units.js';

/** `parent` is the CgroupParent of the pod's containers. */
export interface PodCgroup {
  readonly parent: string;
  readonly share: PodCgroupResources;
}

/** One write to a cgroup file, or one request to systemd. */
type Change = () => Promise<void>;

/**
 * Applies each pod's settings and gives each QoS class the combined weight of its pods. Idempotent, and starts no
 * process if nothing has changed. Missing cgroups are skipped, because the pod may be terminating or on another
 * machine. So is a memory limit below the current usage; each container also has its own limits. Rejects with the first
 * failure after trying all changes, so the kernel has the settings even while systemd does not respond.
 */
export async function applyPodCgroups(
  pods: readonly PodCgroup[],
  mount = CGROUP_MOUNT,
  units = new SystemdUnits(),
): Promise<void> {
  const failures: unknown[] = [];
  for (const change of new CgroupChanges(mount, units).of(pods)) await change().catch((error) => failures.push(error));
  if (failures.length > 0) throw failures[0];
  await forgetStoppedUnits(mount, units);
}

/** Whether `applyPodCgroups` would change nothing in the cgroups that this process sees. Does not require root. */
export const arePodCgroupsCurrent = (pods: readonly PodCgroup[], mount = CGROUP_MOUNT, units = new SystemdUnits()) =>
  new CgroupChanges(mount, units).of(pods).next().done === true;

/** Yields each change only when the previous one is done, so it is based on the files as they are then. */
class CgroupChanges {
  readonly #isUnified: boolean;

  constructor(
    private readonly mount: string,
    private readonly units: SystemdUnits,
  ) {
    this.#isUnified = isUnifiedMount(mount);
  }

  *of(pods: readonly PodCgroup[]): Generator<Change> {
    const tiers = new Set<string>();
    for (const { parent, share } of pods) {
      const directory = podCgroupPath(parent);
      if (this.#isUnified) yield* this.#groupOomKill(directory);
      const memory = this.#memory(directory, share.memoryBytesMax);
      yield* this.#set(directory, [...cpuSettings(directory, share, this.#isUnified), ...memory]);
      tiers.add(dirname(directory));
    }
    for (const tier of tiers) yield* this.#qosWeight(tier);
  }

  *#set(directory: string, settings: readonly Setting[]): Generator<Change> {
    const unit = basename(directory);
    const exists = settings.some(({ file }) => this.#read(file) !== undefined);
    if (exists && unit.endsWith('.slice') && this.units.isRunning) {
      const properties = settings.map(({ property }) => property);
      // systemd overwrites the files at its next reload unless the unit has the same properties.
      if (!this.units.hasProperties(unit) || settings.some((setting) => this.#differs(setting)))
        yield () => this.units.setProperties(unit, properties);
    }
    for (const setting of settings) yield* this.#write(setting);
  }

  /** cgroup v1 rejects a limit below the usage, whereas v2 would kill the pod's containers to meet it. */
  #memory(directory: string, bytes: number | undefined): Setting[] {
    const setting = memorySetting(directory, bytes, this.#isUnified);
    if (!bytes || !this.#isUnified || !this.#differs(setting)) return [setting];
    const used = readCounters((_, name) => this.#read(join(directory, name)) ?? '', true)?.workingSetBytes ?? 0;
    return used < bytes ? [setting] : [];
  }

  /** Makes the OOM killer kill a whole container, not one process, since a partly killed application is of no use. */
  *#groupOomKill(directory: string): Generator<Change> {
    for (const name of directoriesIn(join(this.mount, directory))) {
      if (name.endsWith('.scope') && this.units.isRunning && !this.units.hasProperties(name))
        yield () => this.units.keepGroupOomKill(name);
      const setting = { file: join(directory, name, 'memory.oom.group'), text: '1' };
      if (!this.#differs(setting)) continue;
      yield* this.#write(setting);
      yield* this.#completeOomKill(join(directory, name));
    }
  }

  /**
   * Docker cannot start a container with `memory.oom.group`, so the kernel may already have killed just one of its
   * processes, and the engine's event can be missed. Kills in nested cgroups do not count, since those may have their
   * own limits. Needs Linux 5.14.
   */
  *#completeOomKill(container: string): Generator<Change> {
    const kills = valuesOf(this.#read(join(container, 'memory.events.local')) ?? '')('oom_kill');
    const file = join(container, 'cgroup.kill');
    if (kills > 0 && existsSync(join(this.mount, file))) yield () => this.#writeFile({ file, text: '1' });
  }

  /** Counts all pod cgroups that the kernel has in the QoS class, because other agents may have pods there too. */
  *#qosWeight(tier: string): Generator<Change> {
    const name = /(burstable|besteffort)(?:\.slice)?$/.exec(tier)?.[1];
    if (!name) return; // Guaranteed pods have no QoS cgroup.
    const [root, file] = this.#isUnified ? [tier, 'cpu.weight'] : [`cpu${tier}`, 'cpu.shares'];
    let shares = 0;
    for (const pod of name === 'burstable' ? directoriesIn(join(this.mount, root)) : []) {
      const own = Number(this.#read(join(root, pod, file)));
      if (own > 0) shares += this.#isUnified ? sharesOfWeight(own) : own;
    }
    const whole = Math.min(262_144, Math.max(2, Math.round(shares)));
    yield* this.#set(tier, [weightSetting(tier, whole, this.#isUnified)]);
  }

  *#write(setting: Pick<Setting, 'file' | 'text'>): Generator<Change> {
    if (this.#differs(setting)) yield () => this.#writeFile(setting);
  }

  /** Asynchronous, because a write can block until memory is reclaimed. Values that the kernel rejects are skipped. */
  #writeFile({ file, text }: Pick<Setting, 'file' | 'text'>): Promise<void> {
    return writeFile(join(this.mount, file), text).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'EACCES' || error.code === 'EPERM' || error.code === 'EROFS') throw error;
    });
  }

  #differs(setting: Pick<Setting, 'file' | 'text'>): boolean {
    const known = this.#read(setting.file);
    return known !== undefined && !hasSetting(known, setting);
  }

  #read(file: string): string | undefined {
    return textOf(join(this.mount, file));
  }
}

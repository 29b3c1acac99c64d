/**
 * Freezes pods' cgroups for a limited time. A separate process thaws them if the agent dies or hangs, the agent does if
 * that process dies, and the next agent does if both die. Container runtimes look only at the containers' own cgroups,
 * so they keep reporting the containers as running.
 */
import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '../../runtime/process/clock.js';
import type { StartAsRoot } from '../../runtime/process/root-process.js';
import { RootScript, runShell } from '../../runtime/programs/root-script.js';
import { podCgroupPath } from './cgroup-paths.js';
import { CGROUP_MOUNT, isUnifiedMount } from './cgroup-tree.js';
import { sources } from './perl/sources.mjs';

export class FreezeExpiredError extends Error {
  override readonly name = 'FreezeExpiredError';
}

interface Freeze {
  readonly parents: readonly string[];
  readonly giveWay: (() => void) | undefined;
  readonly thawed: Promise<unknown>;
}

/** The freezes of all freezers in this process. A cgroup has only one state, so the first thaw would end them all. */
const freezes = new Set<Freeze>();

export class CgroupFreezer {
  /** `recordFile` lists the cgroups while they may be frozen. Freezes that overlap need different files. */
  constructor(
    private readonly start: StartAsRoot,
    private readonly clock: Clock,
    private readonly recordFile: string,
    private readonly mount: string = CGROUP_MOUNT,
  ) {}

  /** Whether a pod's cgroup exists and has a freezer. `parent` is a result of `podCgroupParent`. */
  canFreeze(parent: string): boolean {
    return existsSync(this.#controlOf(parent));
  }

  /**
   * Resolves with the length of the pause in milliseconds if the cgroups were frozen during all of `work`. Otherwise it
   * rejects without waiting for `work`, at the limit with FreezeExpiredError. The cgroups are thawed in either case.
   *
   * A freeze with `giveWay` is refused if another has one of its cgroups. If another needs one later, it calls `giveWay`,
   * which must end `work`, and waits for the thaw.
   */
  async whileFrozen(
    parents: readonly string[],
    limitMs: number,
    work: () => Promise<void>,
    giveWay?: () => void,
  ): Promise<number> {
    const others = [...freezes].filter((other) => other.parents.some((parent) => parents.includes(parent)));
    if (giveWay && others.length > 0) throw new Error('the pod is already frozen by a backup or another fault');
    for (const other of others) other.giveWay?.();
    const vacated = Promise.allSettled(others.flatMap((other) => (other.giveWay ? [other.thawed] : [])));
    const freeze = { parents, giveWay, thawed: vacated.then(() => this.#freeze(parents, limitMs, work)) };
    freezes.add(freeze);
    return freeze.thawed.finally(() => freezes.delete(freeze));
  }

  async #freeze(parents: readonly string[], limitMs: number, work: () => Promise<void>): Promise<number> {
    // Not flushed, because a power failure thaws everything.
    await writeFile(this.recordFile, parents.join('\n'));
    const args = [this.mount, String(limitMs), ...parents.map((parent) => this.#directoryOf(parent))];
    const script = await RootScript.start(this.start, sources['freeze.pl'], args);
    const startedMs = this.clock.monotonic();
    try {
      expectAnswer(await script.request('freeze'), 'frozen');
      await Promise.race([work(), script.exited]);
      expectAnswer(await script.request('thaw'), 'thawed');
    } catch (error) {
      await script.kill();
      await this.thawRecorded();
      throw error;
    }
    const pauseMs = this.clock.monotonic() - startedMs;
    await rm(this.recordFile, { force: true });
    return Math.round(pauseMs);
  }

  /** Thaws what an interrupted `whileFrozen` has left. Idempotent. */
  async thawRecorded(): Promise<void> {
    if (!existsSync(this.recordFile)) return;
    const parents = (await readFile(this.recordFile, 'utf8')).split('\n').filter(Boolean);
    const [files, thawed] = [parents.map((one) => this.#controlOf(one)), isUnifiedMount(this.mount) ? '0' : 'THAWED'];
    const script = `for file; do [ ! -e "$file" ] || echo ${thawed} > "$file"; done`;
    await runShell(this.start, 'thaw pods', script, files);
    await rm(this.recordFile, { force: true });
  }

  #directoryOf(parent: string): string {
    return join(this.mount, isUnifiedMount(this.mount) ? '' : 'freezer', podCgroupPath(parent));
  }

  #controlOf(parent: string): string {
    return join(this.#directoryOf(parent), isUnifiedMount(this.mount) ? 'cgroup.freeze' : 'freezer.state');
  }
}

function expectAnswer(answer: string, expected: string): void {
  if (answer === 'expired') throw new FreezeExpiredError('the pods were thawed at the time limit');
  if (answer !== expected) throw new Error('another process thawed the pods');
}

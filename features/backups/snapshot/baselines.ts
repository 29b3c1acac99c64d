/**
 * What the agent knows about each volume's last snapshot, so that the next one can skip unchanged files. It is only in
 * memory: after a restart or a crash, timestamps on the disk may be older than the data, and everything is read again.
 */
import { existsSync } from 'node:fs';
import type { Clock } from '../../../runtime/process/clock.js';
import type { RepositoryAccess } from '../../../schemas/messages/backup-jobs.js';

export interface Baseline {
  /** The snapshot's ID. */
  readonly snapshot: string;
  /** What proves files unchanged since then. Its format depends on the method. */
  readonly evidence: Buffer;
}

export interface PendingBaseline {
  /** Undefined if every file must be read. */
  readonly previous: Baseline | undefined;
  /** Call this when the snapshot is stored. */
  readonly keep: (next: Baseline, hasReadAll: boolean) => void;
}

interface Source {
  readonly path: string;
  readonly method: string;
  readonly access: Pick<RepositoryAccess, 'target' | 'repository'>;
}

interface Entry extends Baseline {
  /** The method and the repository. */
  readonly scope: string;
  /** When the last backup began that read every file. */
  readonly readAllMs: number;
  /** The time of day minus the monotonic time, when this backup began. */
  readonly clockOffsetMs: number;
}

/** For all volumes of a node. A file takes about 30 bytes. */
export const EVIDENCE_BYTES_MAX = 32e6;
const VOLUMES_MAX = 10_000;
/** Finds what no timestamp shows, such as a write by a device. Less than a week, so a weekly schedule always reads all. */
const READ_ALL_EVERY_MS = 6.5 * 24 * 3_600_000;
/** The same as the copy's tolerance. */
const CLOCK_STEP_MS = 2_000;
const SWEEP_EVERY_MS = 60_000;

export class Baselines {
  /** By path. */
  readonly #entries = new Map<string, Entry>();
  #isSweepScheduled = false;

  constructor(private readonly clock: Clock) {}

  /** Forgets the source's baseline, so that the attempt after a failed or interrupted one reads every file. */
  take({ path, method, access }: Source, readsAll: boolean): PendingBaseline {
    const scope = JSON.stringify([method, access.target, access.repository]);
    const [beganMs, clockOffsetMs] = [this.clock.now(), this.#clockOffsetMs];
    const found = this.#entries.get(path);
    this.#entries.delete(path);
    const previous = !readsAll && found?.scope === scope && this.#isValid(found) ? found : undefined;
    return {
      previous,
      keep: (next, hasReadAll) => {
        const readAllMs = hasReadAll || !previous ? beganMs : previous.readAllMs;
        this.#add(path, { ...next, scope, readAllMs, clockOffsetMs });
      },
    };
  }

  get #clockOffsetMs(): number {
    return this.clock.now() - this.clock.monotonic();
  }

  #isValid({ readAllMs, clockOffsetMs }: Entry): boolean {
    const wasClockSetBack = clockOffsetMs - this.#clockOffsetMs > CLOCK_STEP_MS;
    return !wasClockSetBack && this.clock.now() - readAllMs < READ_ALL_EVERY_MS;
  }

  #add(path: string, entry: Entry): void {
    const bytes = [...this.#entries.values(), entry].reduce((sum, { evidence }) => sum + evidence.length, 0);
    if (bytes > EVIDENCE_BYTES_MAX || this.#entries.size >= VOLUMES_MAX) return;
    this.#entries.set(path, entry);
    this.#scheduleSweep();
  }

  #scheduleSweep(): void {
    if (this.#isSweepScheduled) return;
    this.#isSweepScheduled = true;
    this.clock.after(SWEEP_EVERY_MS, () => {
      this.#isSweepScheduled = false;
      for (const [path, entry] of this.#entries)
        if (!this.#isValid(entry) || !existsSync(path)) this.#entries.delete(path);
      if (this.#entries.size > 0) this.#scheduleSweep();
    });
  }
}

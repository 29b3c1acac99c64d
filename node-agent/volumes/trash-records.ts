/**
 * The persisted descriptions of the volumes in the trash, and their ages. An age counts only the time in which an agent
 * ran, so neither a wrong clock nor a weekend without power empties the trash.
 */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { DeletedClaim } from '../../schemas/messages/deleted-volumes.js';
import { DELETED, parseName, RECORD, withPrefix } from './directory-names.js';

export interface TrashRecord extends DeletedClaim {
  readonly deletedAt: string;
  /** The trash's uptime at the deletion. */
  readonly uptimeMs: number;
  /** The directory is outside the trash, so only the record expires. */
  readonly isInPlace?: boolean;
}

const UPTIME_FILE = '.trash-uptime';
/** A restart extends the retention by at most this much. */
const SAVE_INTERVAL_MS = 600_000;

/** Callers must not change the records concurrently. */
export class TrashRecords {
  readonly #records = new Map<string, TrashRecord>();
  #offsetMs = 0;
  #savedMs = 0;

  constructor(
    private readonly root: string,
    private readonly clock: Clock,
  ) {}

  /** `names` are the entries of the root. A directory whose record is lost or damaged gets a new one. */
  async load(names: readonly string[]): Promise<void> {
    for (const volume of withPrefix(names, RECORD)) {
      const record = await this.#read<TrashRecord>(RECORD + volume);
      if (record?.volume === volume && Number.isFinite(record.uptimeMs)) this.#records.set(volume, record);
    }
    const savedMs = names.includes(UPTIME_FILE) ? Number(await this.#read<number>(UPTIME_FILE)) : 0;
    this.#savedMs = Math.max(savedMs || 0, this.oldestFirst().at(-1)?.uptimeMs ?? 0);
    this.#offsetMs = this.#savedMs - this.clock.monotonic();
    for (const directory of withPrefix(names, DELETED).map(parseName))
      if (directory && !this.get(directory.volume)) await this.put(directory);
  }

  get(volume: string): TrashRecord | undefined {
    return this.#records.get(volume);
  }

  oldestFirst(): TrashRecord[] {
    return [...this.#records.values()].sort((a, b) => a.uptimeMs - b.uptimeMs);
  }

  ageMs({ uptimeMs }: TrashRecord): number {
    return this.#uptimeMs - uptimeMs;
  }

  /** Adds or replaces a record, with the age 0. */
  async put(claim: DeletedClaim & Pick<TrashRecord, 'isInPlace'>): Promise<void> {
    const record = { deletedAt: new Date(this.clock.now()).toISOString(), ...claim, uptimeMs: this.#uptimeMs };
    await this.#write(RECORD + claim.volume, record);
    this.#records.set(claim.volume, record);
  }

  async delete(volume: string): Promise<void> {
    await rm(join(this.root, RECORD + volume), { force: true });
    this.#records.delete(volume);
  }

  async saveUptime(): Promise<void> {
    if (this.#records.size === 0 || this.#uptimeMs - this.#savedMs < SAVE_INTERVAL_MS) return;
    this.#savedMs = this.#uptimeMs;
    await this.#write(UPTIME_FILE, this.#savedMs);
  }

  get #uptimeMs(): number {
    return this.#offsetMs + this.clock.monotonic();
  }

  /** A full disk is no error, because deleting a claim is how users free it. */
  async #write(name: string, value: unknown): Promise<void> {
    await writeFileAtomic(join(this.root, name), JSON.stringify(value), 0o600).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOSPC') throw error;
    });
  }

  async #read<T>(name: string): Promise<T | undefined> {
    const text = await readFile(join(this.root, name), 'utf8');
    try {
      return JSON.parse(text) as T;
    } catch {
      return undefined;
    }
  }
}

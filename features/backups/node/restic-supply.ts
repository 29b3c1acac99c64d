/** Chooses a node's restic, and replaces one that cannot restore if the node may download programs. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { FoundProgram, ProgramSearch } from '../../../server/dependencies/find-program.js';
import { describeOutdated } from '../restic/find-restic.js';
import { mayRestore } from '../restic/restic-versions.js';

export interface ResticOrigin {
  find(): Promise<ProgramSearch>;
  /** Absent if the node may not download. Throws one line. */
  readonly fetch?: (() => Promise<FoundProgram>) | undefined;
}

/** A node without internet access backs up with its old restic, and must not wait for a download in every job. */
const FETCH_GAP_MS = 3_600_000;

export class ResticSupply {
  #search: Promise<FoundProgram> | undefined;
  #failedMs = -Infinity;
  /** Whether the last restic that was provided is too old for restores. */
  isOutdated = false;

  constructor(
    private readonly origin: ResticOrigin,
    private readonly clock: Clock,
  ) {}

  /** Throws one line if there is none, or if `restores` and none may restore. */
  async provide(restores: boolean): Promise<string> {
    // Concurrent jobs share one download.
    while (this.#search) await this.#search.catch(() => {});
    this.#search = this.#choose(restores).finally(() => (this.#search = undefined));
    const { path, version } = await this.#search;
    this.isOutdated = !mayRestore(version);
    return path;
  }

  async #choose(restores: boolean): Promise<FoundProgram> {
    const found = await this.origin.find();
    if ('path' in found && mayRestore(found.version)) return found;
    const isSufficient = 'path' in found && !restores;
    const { fetch } = this.origin;
    if (!fetch || (isSufficient && this.clock.monotonic() - this.#failedMs < FETCH_GAP_MS)) {
      if (isSufficient) return found;
      throw new Error(describeLack(found));
    }
    try {
      return await fetch();
    } catch (error) {
      this.#failedMs = this.clock.monotonic();
      if (isSufficient) return found;
      throw new Error(`${describeLack(found)} (${(error as Error).message})`, { cause: error });
    }
  }
}

const describeLack = (found: ProgramSearch): string => ('reason' in found ? found.reason : describeOutdated(found));

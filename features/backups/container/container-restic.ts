/** In the node's container: gets restic, which the node's image lacks. */
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { renameDurablySync, writeFileAtomic } from '../../../runtime/process/atomic-file.js';
import { type FoundProgram, type ProgramSearch, probeProgram } from '../../../server/dependencies/find-program.js';
import { Progress } from '../../../server/process/progress.js';
import type { NodeContainerLink } from '../../feature.js';
import { fetchRestic, RESTIC_FOR_BACKUPS } from '../restic/find-restic.js';
import { mayRestore } from '../restic/restic-versions.js';
import { CALLS, type ResticRequest, type ResticSource } from './messages.js';

/** The container's own copy, in its volume. */
export class ContainerRestic {
  readonly #directory: string;
  readonly #file: string;
  #mirror: string | undefined;

  constructor(
    private readonly user: NodeContainerLink,
    dataDirectory: string,
  ) {
    this.#directory = join(dataDirectory, 'restic');
    this.#file = join(this.#directory, RESTIC_FOR_BACKUPS.name);
  }

  /** Copies the user's restic if the container has none, or if only the user's can restore. */
  async find(): Promise<ProgramSearch> {
    const own = await probeProgram(RESTIC_FOR_BACKUPS, this.#file);
    if ('path' in own && mayRestore(own.version)) return own;
    const request: ResticRequest = { mustRestore: 'path' in own };
    const { executable, mirror } = await this.user.link.call<ResticSource>(CALLS.getRestic, request);
    this.#mirror = mirror;
    if (!executable) return own;
    await mkdir(this.#directory, { recursive: true });
    const candidate = `${this.#file}.new`;
    await writeFileAtomic(candidate, executable, 0o755);
    const copied = await probeProgram(RESTIC_FOR_BACKUPS, candidate);
    // One that does not run here must not replace one that does.
    if ('reason' in copied) {
      await rm(candidate);
      return own;
    }
    renameDurablySync(candidate, this.#file);
    return { ...copied, path: this.#file };
  }

  /** Downloads the pinned release. Call `find` first. Throws one line. */
  async fetch(): Promise<FoundProgram> {
    try {
      return await fetchRestic(new Progress(), {
        TROUPE_RESTIC_DIR: this.#directory,
        TROUPE_RESTIC_MIRROR: this.#mirror,
      });
    } catch (error) {
      throw new Error(
        `failed to download restic for the node's container (${(error as Error).message}): let the engine reach GitHub, or start \`troupe up\` with TROUPE_RESTIC_MIRROR`,
      );
    }
  }
}

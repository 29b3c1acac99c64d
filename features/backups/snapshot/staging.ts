/** The directories for local copies. They are beside the volumes, because a reflink cannot cross file systems. */
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { CgroupFreezer } from '../../../node-agent/cgroups/cgroup-freezer.js';
import type { StartAsRoot } from '../../../runtime/process/root-process.js';
import { runShell } from '../../../runtime/programs/root-script.js';
import { STAGING, withPrefix } from '../../../node-agent/volumes/directory-names.js';
import type { Clock } from '../../../runtime/process/clock.js';

export class Staging {
  readonly path: string;
  readonly freezer: CgroupFreezer;

  /** `root` is the directory of the volumes. */
  constructor(
    root: string,
    id: string,
    readonly start: StartAsRoot,
    clock: Clock,
  ) {
    this.path = join(root, STAGING + id);
    this.freezer = new CgroupFreezer(start, clock, join(this.path, '.frozen'));
  }

  /** Those that exist. */
  static async list(root: string, start: StartAsRoot, clock: Clock): Promise<Staging[]> {
    return withPrefix(await readdir(root), STAGING).map((id) => new Staging(root, id, start, clock));
  }

  create(): Promise<void> {
    return mkdir(this.path, 0o700);
  }

  /** Idempotent. Thaws first, because the directory has the record of the frozen pods. */
  async remove(): Promise<void> {
    await this.freezer.thawRecorded();
    // Node's own `rm` would take memory for each file.
    await runShell(this.start, 'remove the local copy', 'rm -rf --one-file-system "$1"', [this.path]);
  }
}

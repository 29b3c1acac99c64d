/** The job `snapshot` with the real restic and a directory target, on a node without pods or a cluster. Needs root. */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import type { JobContext } from '../../../../../features/backups/node/job-context.js';
import { Restic } from '../../../../../features/backups/restic/restic.js';
import type { ResticOptions } from '../../../../../features/backups/restic/run-restic.js';
import { Baselines } from '../../../../../features/backups/snapshot/baselines.js';
import { takeSnapshots } from '../../../../../features/backups/snapshot/take-snapshots.js';
import { type Clock, SystemClock } from '../../../../../runtime/process/clock.js';
import { silentLogger } from '../../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';
import { startDetached } from '../../../../../runtime/programs/root-script.js';
import type { BackupMethod } from '../../../../../schemas/backups/volume-backup.js';
import type { RepositoryAccess } from '../../../../../schemas/messages/backup-jobs.js';

/** A backup never trusts younger timestamps. */
export const SETTLED_MS = 3_100;

export class BareNode {
  readonly directory: string;
  repository = 'volumes/own';
  readonly #baselines: Baselines;

  /** `clock` is only for the age of baselines. */
  constructor(
    private readonly restic: string,
    parent = '/var/tmp',
    clock: Clock = new SystemClock(),
  ) {
    this.directory = mkdtempSync(`${parent}/troupe-incremental-`);
    this.#baselines = new Baselines(clock);
    for (const name of ['volume', 'target/cluster']) mkdirSync(`${this.directory}/${name}`, { recursive: true });
    writeFileSync(`${this.directory}/target/cluster/config`, '');
  }

  /** Runs a script in the volume. Plain `restic` uses the current repository. */
  sh(script: string): string {
    const env = {
      PATH: process.env['PATH'],
      RESTIC_CACHE_DIR: `${this.directory}/cache`,
      RESTIC_REPOSITORY: `${this.directory}/target/${this.repository}`,
      RESTIC_PASSWORD: 'password',
    };
    const args = ['-ec', `restic() { "$0" "$@"; }; ${script}`, this.restic];
    return execFileSync('sh', args, { cwd: `${this.directory}/volume`, env, encoding: 'latin1' });
  }

  /** Returns the snapshot's ID. */
  async backUp(
    method: BackupMethod,
    { readsAll = false, signal = new AbortController().signal } = {},
  ): Promise<string> {
    const access = { target: `${this.directory}/target`, repository: this.repository, password: 'password' };
    const volume = { namespace: 'shop', claim: 'db', volume: 'pv', method, access: { ...access, credentials: {} } };
    const request = { volumes: [volume], tag: randomUUID(), pauseLimitMs: 60_000, readsAll };
    return (await takeSnapshots(request, this.#context(signal)))[0]!.id;
  }

  remove(): void {
    execFileSync('rm', ['-rf', this.directory]);
  }

  #context(signal: AbortSignal): JobContext {
    const [clock, root] = [new SystemClock(), this.directory];
    const runtime = { info: async () => ({}) };
    const settings = { executable: this.restic, clock, signal, cacheDirectory: `${root}/cache` };
    return {
      agent: { clock, random: new SystemRandom(), runtime, logger: silentLogger, pods: () => [] },
      baselines: this.#baselines,
      disk: () => ({ root, pathOf: () => `${root}/volume`, startDetached }),
      openRestic: async (access: RepositoryAccess, options?: Partial<ResticOptions>) =>
        new Restic(access, { ...settings, ...options }),
      signal,
      progress: () => {},
    } as unknown as JobContext;
  }
}

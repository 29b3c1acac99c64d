/** A manifests directory that is applied to a running cluster in virtual time, as one control-plane node would. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import { DirectoryFollower } from '../../../features/manifests/follow-directory.js';
import { recordNameOf } from '../../../features/manifests/manifest-records.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { ManifestFileStatus } from '../../../schemas/manifests/manifest-file.js';
import { ManualClock } from './manual-clock.js';
import { type RawApi, rawApi } from '../cluster/raw-api.js';

/** Each step passes the longest delay. A change takes three: it is seen, it has settled, and it is pruned. */
const STEP_MS = 60_000;
const STEPS = 3;
const logger = { info() {}, warn() {}, error() {} } as unknown as Logger;

export class ManifestsDirectory {
  readonly path = mkdtempSync(path.join(tmpdir(), 'troupe-manifests-'));
  readonly api: RawApi;
  /** What the node has printed. */
  readonly lines: string[] = [];
  readonly #clock = new ManualClock();
  #follower!: DirectoryFollower;

  constructor(
    t: ExecutionContext,
    private readonly kubeconfig: string,
    private readonly node: string,
    private readonly isMember: (node: string) => boolean = () => true,
  ) {
    t.teardown(() => rmSync(this.path, { recursive: true }));
    this.api = rawApi(kubeconfig);
    this.restart();
  }

  /** Forgets all state that is not in the cluster. */
  restart(): void {
    const { kubeconfig, node, isMember } = this;
    const progress = { print: (line: string) => void this.lines.push(line) };
    const options = { directory: this.path, kubeconfig, node, isMember, clock: this.#clock, logger, progress };
    this.#follower = new DirectoryFollower(options, new AbortController().signal);
  }

  /** Writes the files, removes those that are null, and resolves once all that follows from it is done. */
  async save(files: Readonly<Record<string, string | Buffer | null>> = {}): Promise<void> {
    for (const [name, content] of Object.entries(files)) {
      const file = path.join(this.path, name);
      mkdirSync(path.dirname(file), { recursive: true });
      if (content === null) rmSync(file);
      else writeFileSync(file, content);
    }
    for (let step = 0; step < STEPS; step++) {
      await this.#follower.step();
      this.#clock.jump(STEP_MS);
    }
  }

  /** Returns a condition of the file's ManifestFile as `REASON: MESSAGE`. */
  async condition(file: string, type = 'Applied'): Promise<string> {
    const { body } = await this.api('GET', `/apis/troupe.dev/v1/manifestfiles/${recordNameOf(file)}`);
    const found = (body.status as ManifestFileStatus).conditions?.find((condition) => condition.type === type);
    return `${found?.reason}: ${found?.message}`;
  }
}

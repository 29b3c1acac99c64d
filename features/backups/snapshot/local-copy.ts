/** Makes a temporary copy of volumes on their node. */
import { basename, join } from 'node:path';
import type { RootScript } from '../../../runtime/process/root-script.js';
import { BACKUP_METHOD } from '../../../schemas/backups/volume-backup.js';
import type { JobContext } from '../node/job-context.js';
import { DisturbedError, type LocalVolume, whilePaused } from './pause-pods.js';
import { startCopier } from './scripts.js';
import { SpareSpace } from './spare-space.js';
import { Staging } from './staging.js';

export interface LocalCopy {
  readonly pathOf: (volume: LocalVolume) => string;
  readonly pauseMs: number | undefined;
  /** Aborts with the job, and when the node needs the copy's space. */
  readonly signal: AbortSignal;
}

/** Each attempt pauses the pods again. */
const ATTEMPTS_MAX = 3;
const OTHER_METHODS = `; the claim's annotation ${BACKUP_METHOD} selects another method: Command, Live or Skip`;

/** With `pauseLimitMs`, the copy is of one instant. It is removed when `use` has settled. */
export async function withLocalCopy(
  context: JobContext,
  volumes: readonly LocalVolume[],
  pauseLimitMs: number | undefined,
  use: (copy: LocalCopy) => Promise<void>,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await new CopyAttempt(context, volumes, pauseLimitMs).run(use);
    } catch (error) {
      if (!((error as Error).cause instanceof DisturbedError) || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}

class CopyAttempt {
  readonly #staging: Staging;
  readonly #ended = new AbortController();
  readonly #signal: AbortSignal;

  constructor(
    private readonly context: JobContext,
    private readonly volumes: readonly LocalVolume[],
    private readonly pauseLimitMs: number | undefined,
  ) {
    const { root, startDetached } = context.disk();
    this.#staging = new Staging(root, context.agent.random.uuid(), startDetached, context.agent.clock);
    this.#signal = AbortSignal.any([context.signal, this.#ended.signal]);
  }

  async run(use: (copy: LocalCopy) => Promise<void>): Promise<void> {
    try {
      const pauseMs = await this.#copy().catch((error: Error) => {
        this.#signal.throwIfAborted();
        throw this.#explain(error);
      });
      await use({ pathOf: ({ path }) => join(this.#staging.path, basename(path)), pauseMs, signal: this.#signal });
    } finally {
      this.#ended.abort();
      await this.#staging.remove();
    }
  }

  async #copy(): Promise<number | undefined> {
    this.context.progress('copying on the node');
    await this.#staging.create();
    const space = await SpareSpace.of(this.#staging.path, this.context.agent);
    const paths = this.volumes.map(({ path, copierArgument }) => copierArgument ?? path);
    const copier = await startCopier(this.#staging.start, this.#staging.path, paths);
    this.#signal.addEventListener('abort', () => void copier.kill(), { once: true });
    try {
      this.#signal.throwIfAborted();
      const [bytes = 0, inodes = 0] = (await copier.request('measure')).split(' ').map(Number);
      await space.require({ bytes, inodes });
      space.watch(this.#signal).catch((error: Error) => this.#ended.abort(this.#explain(error)));
      const pauseMs = await this.#capture(copier);
      await copier.request('build');
      return pauseMs;
    } finally {
      await copier.kill();
    }
  }

  async #capture(copier: RootScript): Promise<number | undefined> {
    if (this.pauseLimitMs === undefined) return void (await copier.request('capture'));
    await copier.request('prepare');
    return whilePaused(this.context.agent, this.#staging.freezer, this.volumes, this.pauseLimitMs, async () => {
      await copier.request('capture');
      if ((await copier.request('verify')) !== 'ok')
        throw new DisturbedError('a process outside the paused pods changed it during the copy');
    });
  }

  #explain(cause: Error): Error {
    const advice = this.pauseLimitMs === undefined ? '' : OTHER_METHODS;
    return new Error(`failed to copy the volume: ${cause.message}${advice}`, { cause });
  }
}

/** Makes a temporary copy of volumes on their node. */
import { basename, join } from 'node:path';
import type { RootScript } from '../../../runtime/programs/root-script.js';
import { BACKUP_METHOD } from '../../../schemas/backups/volume-backup.js';
import type { JobContext } from '../node/job-context.js';
import { FileLists } from './file-lists.js';
import { DisturbedError, type LocalVolume, whilePaused } from './pause-pods.js';
import { startCopier } from './scripts.js';
import { SpareSpace } from './spare-space.js';
import { Staging } from './staging.js';

export interface CopyOptions {
  /** With it, the copy is of one instant. */
  readonly pauseLimitMs: number | undefined;
  /** No pod is paused before this resolves. If it rejects, the copy fails with the same error. */
  readonly ready: Promise<unknown>;
  /** Called for each attempt. Returns the `files` of the volume's last copy, if a snapshot has their content. */
  readonly knownFilesOf: (volume: LocalVolume) => Buffer | undefined;
}

export interface CopiedVolume {
  readonly path: string;
  /** The number of known files that have not changed. They are holes in the copy, which must not be read. */
  readonly storedCount: number;
  /** The list of its files. Undefined if that is too large, or the copy is not of one instant. */
  readonly files: Buffer | undefined;
}

export interface LocalCopy {
  /** In the order of the originals. */
  readonly volumes: readonly CopiedVolume[];
  readonly pauseMs: number | undefined;
  /** Aborts with the job, and when the node needs the copy's space. */
  readonly signal: AbortSignal;
}

/** Each attempt pauses the pods again. */
const ATTEMPTS_MAX = 3;
const OTHER_METHODS = `; the claim's annotation ${BACKUP_METHOD} selects another method: Command, Live or Skip`;

/** The copy is removed when `use` has settled. If that throws an error caused by DisturbedError, both are repeated. */
export async function withLocalCopy(
  context: JobContext,
  volumes: readonly LocalVolume[],
  options: CopyOptions,
  use: (copy: LocalCopy) => Promise<void>,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await new CopyAttempt(context, volumes, options).run(use);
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
    private readonly options: CopyOptions,
  ) {
    const { root, startDetached } = context.disk();
    this.#staging = new Staging(root, context.agent.random.uuid(), startDetached, context.agent.clock);
    this.#signal = AbortSignal.any([context.signal, this.#ended.signal]);
  }

  async run(use: (copy: LocalCopy) => Promise<void>): Promise<void> {
    this.options.ready.catch((error: unknown) => this.#ended.abort(error));
    try {
      const copy = await this.#copy().catch((error: Error) => {
        this.#signal.throwIfAborted();
        throw this.#explain(error);
      });
      await use(copy);
    } finally {
      this.#ended.abort();
      await this.#staging.remove();
    }
  }

  async #copy(): Promise<LocalCopy> {
    this.context.progress('copying on the node');
    await this.#staging.create();
    const space = await SpareSpace.of(this.#staging.path, this.context.agent);
    const lists = new FileLists(this.#staging.path);
    if (this.options.pauseLimitMs !== undefined) await lists.provide(this.volumes.map(this.options.knownFilesOf));
    const paths = this.volumes.map(({ path, copierArgument }) => copierArgument ?? path);
    const copier = await startCopier(this.#staging.start, this.#staging.path, paths);
    this.#signal.addEventListener('abort', () => void copier.kill(), { once: true });
    try {
      this.#signal.throwIfAborted();
      const [bytes = 0, inodes = 0] = (await copier.request('measure')).split(' ').map(Number);
      await space.require({ bytes, inodes });
      space.watch(this.#signal).catch((error: Error) => this.#ended.abort(this.#explain(error)));
      const pauseMs = await this.#capture(copier);
      const counts = await copier.request('count');
      if (counts === 'lookalike') throw new DisturbedError('a file changed, but kept its size and modification time');
      await copier.request('build');
      return { volumes: await this.#describe(lists, counts.split(' ').map(Number)), pauseMs, signal: this.#signal };
    } finally {
      await copier.kill();
    }
  }

  async #capture(copier: RootScript): Promise<number | undefined> {
    const { pauseLimitMs, ready } = this.options;
    if (pauseLimitMs === undefined) return void (await copier.request('capture'));
    await copier.request('prepare');
    await ready;
    return whilePaused(this.context.agent, this.#staging.freezer, this.volumes, pauseLimitMs, async () => {
      await copier.request('capture');
      if ((await copier.request('verify')) !== 'ok')
        throw new DisturbedError('a process outside the paused pods changed it during the copy');
    });
  }

  #describe(lists: FileLists, storedCounts: readonly number[]): Promise<CopiedVolume[]> {
    return Promise.all(
      this.volumes.map(async ({ path, copyName = basename(path) }, index) => ({
        path: join(this.#staging.path, copyName),
        storedCount: storedCounts[index]!,
        files: this.options.pauseLimitMs === undefined ? undefined : await lists.collect(index),
      })),
    );
  }

  #explain(cause: Error): Error {
    const advice = this.options.pauseLimitMs === undefined ? '' : OTHER_METHODS;
    return new Error(`failed to copy the volume: ${cause.message}${advice}`, { cause });
  }
}

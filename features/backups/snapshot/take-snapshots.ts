/** The node job `snapshot`: stores each volume in its repository, by its method. */
import { lstat, statfs } from 'node:fs/promises';
import { runShell } from '../../../runtime/programs/root-script.js';
import type { SnapshotRequest, SnapshotResult } from '../../../schemas/messages/backup-jobs.js';
import type { JobContext, JobHandler } from '../node/job-context.js';
import type { PendingBaseline } from './baselines.js';
import { findDumpCommand } from './dump-command.js';
import { withDumpOutput } from './dump-output.js';
import { locateHostPath } from './host-paths.js';
import { type CopyOptions, withLocalCopy } from './local-copy.js';
import type { LocalVolume } from './pause-pods.js';
import { withoutSymlinks } from './scripts.js';
import { storeCopy, type TaggedOptions } from './store-copy.js';
import { storeInPlace } from './store-in-place.js';

type Volume = SnapshotRequest['volumes'][number] & LocalVolume;

export const takeSnapshots: JobHandler<'snapshot'> = (request, context) => new SnapshotJob(request, context).run();

class SnapshotJob {
  readonly #results = new Map<Volume, SnapshotResult>();

  constructor(
    private readonly request: SnapshotRequest,
    private readonly context: JobContext,
  ) {}

  async run(): Promise<SnapshotResult[]> {
    const { request } = this;
    const volumes = await Promise.all(request.volumes.map((volume) => this.#locate(volume)));
    // No pod is paused for a backup that cannot be stored, but the copy can begin.
    const ready = this.#ensureRepositories(volumes);
    const paused = volumes.filter(({ method }) => method === 'Pause');
    const copying = paused.length > 0 && this.#storeCopies(paused, { pauseLimitMs: request.pauseLimitMs, ready });
    for (const outcome of await Promise.allSettled([ready, copying]))
      if (outcome.status === 'rejected') throw outcome.reason;
    for (const volume of volumes) {
      if (volume.method === 'Command') await this.#storeDump(volume);
      else if (volume.method === 'Live') await this.#storeLive(volume);
      if (!this.#results.has(volume))
        throw new Error(`this agent lacks the backup method ${volume.method}: upgrade it`);
    }
    return volumes.map((volume) => this.#results.get(volume)!);
  }

  async #locate(requested: SnapshotRequest['volumes'][number]): Promise<Volume> {
    if (requested.hostPath) return locateHostPath(requested, requested.hostPath, this.context);
    const volume = { ...requested, path: this.context.disk().pathOf(requested) };
    await requireDirectory(volume);
    return volume;
  }

  async #ensureRepositories(volumes: readonly Volume[]): Promise<void> {
    for (const { access } of volumes) await (await this.context.openRestic(access)).ensure();
  }

  #optionsFor({ labels }: Volume): TaggedOptions {
    return { tag: this.request.tag, labels };
  }

  #takeBaseline(volume: Volume): PendingBaseline {
    return this.context.baselines.take(volume, this.request.readsAll === true);
  }

  #storeCopies(volumes: readonly Volume[], options: Omit<CopyOptions, 'knownFilesOf'>): Promise<void> {
    const baselines = new Map<LocalVolume, PendingBaseline>();
    const knownFilesOf = (volume: LocalVolume) => {
      baselines.set(volume, this.#takeBaseline(volume as Volume));
      return baselines.get(volume)!.previous?.evidence;
    };
    return withLocalCopy(this.context, volumes, { ...options, knownFilesOf }, async (copy) => {
      for (const [index, volume] of volumes.entries()) {
        const restic = await this.context.openRestic(volume.access, { signal: copy.signal });
        const result = await storeCopy(restic, copy.volumes[index]!, baselines.get(volume), this.#optionsFor(volume));
        this.#results.set(volume, { ...result, pauseMs: copy.pauseMs });
      }
    });
  }

  async #storeDump(volume: Volume): Promise<void> {
    const { agent } = this.context;
    const restic = await this.context.openRestic(volume.access);
    const store = (output: AsyncIterable<Uint8Array>) => restic.backUpStream('dump', output, this.#optionsFor(volume));
    // No backup of the volume's files could be larger, and no larger dump could be restored to this node.
    const { blocks, bsize } = await statfs(this.context.disk().root);
    const command = findDumpCommand(agent.pods(), volume);
    this.#results.set(volume, await withDumpOutput(agent, command, blocks * bsize, store));
  }

  /** restic would follow a symlink that replaces a directory. If no mount can prevent that, restic reads a copy. */
  async #storeLive(volume: Volume): Promise<void> {
    const storeThroughCopy = () => this.#storeCopies([volume], { pauseLimitMs: undefined, ready: Promise.resolve() });
    if (volume.hostPath) return storeThroughCopy();
    const prefix = withoutSymlinks(volume.path);
    try {
      await runShell(this.context.disk().startDetached, 'protect the volume', '"$@" true', prefix);
    } catch (error) {
      const details = { volume: volume.volume, cause: (error as Error).message };
      this.context.agent.logger.info(details, 'backing up a live volume through a local copy');
      return storeThroughCopy();
    }
    const restic = await this.context.openRestic(volume.access);
    const options = { ...this.#optionsFor(volume), prefix, allowsVanishedFiles: true };
    const result = await storeInPlace(this.context, restic, volume.path, this.#takeBaseline(volume), options);
    // The files may have vanished because the volume was deleted.
    await requireDirectory(volume);
    this.#results.set(volume, result);
  }
}

async function requireDirectory({ path, namespace, claim }: Volume): Promise<void> {
  if (!(await lstat(path).catch(() => undefined))?.isDirectory())
    throw new Error(
      `failed to back up claim ${namespace}/${claim}: ${path} is missing on the node, or not a directory`,
    );
}

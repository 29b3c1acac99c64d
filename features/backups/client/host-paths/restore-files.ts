/** Restores the snapshot of a host path on this machine, with the permissions of the user who runs the command. */
import {
  accessSync,
  constants,
  existsSync,
  fchmodSync,
  fchownSync,
  fstatSync,
  realpathSync,
  type Stats,
} from 'node:fs';
import path from 'node:path';
import { SystemClock } from '../../../../runtime/process/clock.js';
import type { Restic } from '../../restic/restic.js';
import { mountsBelow } from '../../../../node-agent/volumes/mounts.js';
import { isWithin } from '../../../../schemas/backups/host-paths.js';
import { disarm, type Entry, TreeMerger } from './merge-trees.js';
import { OpenDirectory } from './open-directory.js';
import { runTool } from './run-tool.js';

export interface FileRequest {
  readonly path: string;
  readonly restic: Pick<Restic, 'describe' | 'restore'>;
  readonly snapshotId: string;
  /** Troupe's data directories, the target and the recovery file. */
  readonly untouchable: readonly string[];
  /** Makes the path equal to the snapshot, even if no file has other content. */
  readonly overwrite?: boolean | undefined;
  /** Asked if files exist with other content. */
  mayOverwrite(changed: number): Promise<boolean>;
}

export type FileResult =
  /** `replaced` names the directories that have what was there before. */
  | { readonly kind: 'restored'; readonly replaced?: string | undefined }
  /** Nothing was changed, because files exist with other content. `isComplete` if the backup has no further ones. */
  | { readonly kind: 'kept'; readonly changed: number; readonly isComplete: boolean };

const DOWNLOAD = 'snapshot';

/** Can be repeated after an interruption. Throws one line. */
export async function restoreFiles(request: FileRequest): Promise<FileResult> {
  const { restic, snapshotId } = request;
  const untouchable = request.untouchable.flatMap((one) => [one, ...(existsSync(one) ? [realpathSync(one)] : [])]);
  const owner = untouchable.find((one) => isWithin(one, request.path));
  if (owner) throw new Error(`it is part of ${owner}, which a restore never changes`);
  const [top, ...others] = (await restic.describe(snapshotId)).entries;
  if (!top || others.length > 0 || !['dir', 'file'].includes(top.type) || !/^\w[\w.-]*$/.test(top.name))
    throw new Error(`snapshot ${snapshotId.slice(0, 8)} must have exactly one directory or file at its top`);
  const [parent, name] = OpenDirectory.above(request.path);
  try {
    if (parent.stat(name)?.isSymbolicLink())
      throw new Error('it is a symbolic link, which a restore does not follow: remove it');
    const mounts = await findMountsIn(request.path, untouchable);
    return await new FileRestore({ ...request, untouchable }, { parent, name }, mounts).run(top.name);
  } finally {
    parent.close();
  }
}

/** Returns the mount points below a directory, as paths that start with it. */
async function findMountsIn(directory: string, untouchable: readonly string[]): Promise<string[]> {
  if (!existsSync(directory)) return [];
  const real = realpathSync(directory);
  const mounts = (await mountsBelow(real)).map((point) => directory + point.slice(real.length));
  return mounts.filter((mount) => mount !== directory && !untouchable.some((one) => isWithin(one, mount)));
}

/** A failure halfway would leave the path with only a part of its files. */
function assertReplaceable(mount: string): void {
  try {
    accessSync(`${mount}/.`, constants.W_OK);
  } catch {
    throw new Error(`${mount} is mounted, and is not a writable directory: unmount it, and repeat the restore`);
  }
}

class FileRestore {
  /** Gets the download and what is replaced. A rename cannot leave a file system, so it may be the path itself. */
  readonly #work: OpenDirectory;
  readonly #stagingName: string;
  readonly #replacedName: string;
  readonly #merger: TreeMerger;

  constructor(
    private readonly request: FileRequest,
    private readonly destination: Entry,
    private readonly mounts: readonly string[],
  ) {
    const { parent, name } = destination;
    const existing = parent.stat(name);
    const isBeside =
      !existing?.isDirectory() || (existing.dev === fstatSync(parent.descriptor).dev && isWritable(parent));
    this.#work = isBeside ? parent.open('.') : parent.open(name);
    this.#stagingName = `.${name}.restoring`;
    this.#replacedName = `${name}.replaced-${new SystemClock().now()}`;
    const own = [this.#stagingName, this.#replacedName].map((one) => path.normalize(this.#work.pathOf(one)));
    this.#merger = new TreeMerger([...request.untouchable, ...own], mounts, this.#replacedName);
  }

  async run(topName: string): Promise<FileResult> {
    const opened = [this.#work];
    try {
      this.#removeStaging();
      const staging = this.#work.createPrivate(this.#stagingName);
      opened.push(staging);
      await this.request.restic.restore(this.request.snapshotId, staging.at(DOWNLOAD).toString());
      const download = staging.open(DOWNLOAD);
      opened.push(download);
      return await this.#install({ parent: download, name: topName });
    } finally {
      this.#removeStaging();
      for (const directory of opened) directory.close();
    }
  }

  async #install(source: Entry): Promise<FileResult> {
    const { request, destination } = this;
    disarm(source);
    const { missing, changed } = this.#merger.compare(source, destination);
    const replaces = request.overwrite === true || (changed > 0 && (await request.mayOverwrite(changed)));
    if (changed > 0 && !replaces) return { kind: 'kept', changed, isComplete: missing === 0 };
    this.#flush(); // restic flushes nothing.
    const stats = source.parent.stat(source.name)!;
    const replaced = replaces && destination.parent.stat(destination.name) ? this.#moveAside(stats) : undefined;
    if (replaced && this.#merger.compare(source, destination).changed > 0)
      throw new Error(
        `the backup has a file in place of a directory with Troupe's data. Other files are in ${replaced}`,
      );
    this.#merger.addMissing(source, destination);
    if (stats.isDirectory() && (replaces || missing > 0)) this.#adoptOwnerAndMode(stats);
    this.#flush();
    return { kind: 'restored', replaced: replaced && [replaced, ...this.#merger.asideInMounts].join(' and ') };
  }

  #moveAside(restored: Stats): string {
    for (const mount of this.mounts) assertReplaceable(mount);
    const aside = this.#work.createPrivate(this.#replacedName);
    try {
      this.#merger.moveAside(this.destination, { parent: aside, name: this.destination.name }, restored.isDirectory());
      return path.normalize(aside.pathOf(this.destination.name));
    } finally {
      aside.close();
    }
  }

  /** Only root can give a directory away, or change another user's. */
  #adoptOwnerAndMode({ uid, gid, mode }: Stats): void {
    const isRoot = process.geteuid?.() === 0;
    this.destination.parent.within(this.destination.name, ({ descriptor }) => {
      if (isRoot) fchownSync(descriptor, uid, gid);
      if (isRoot || fstatSync(descriptor).uid === process.geteuid?.()) fchmodSync(descriptor, mode & 0o7777);
    });
  }

  /** Neither program follows a link in the tree. */
  #removeStaging(): void {
    const stats = this.#work.stat(this.#stagingName);
    const staging = this.#work.at(this.#stagingName).toString();
    if (stats?.isDirectory() && process.geteuid?.() !== 0) runTool('chmod', ['-R', 'u+rwX', staging]);
    if (stats) runTool('rm', ['-rf', staging]);
  }

  #flush(): void {
    runTool('sync', ['-f', this.#work.at('.').toString()]);
  }
}

function isWritable(directory: OpenDirectory): boolean {
  try {
    accessSync(directory.at('.'), constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

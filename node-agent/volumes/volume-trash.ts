/**
 * Keeps the directories of deleted volumes, so that they can be undeleted. One rename commits each change. Directories
 * stay in their parent, because moving one elsewhere needs write access to it, which an agent without root lacks.
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, stat, statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Clock } from '../../runtime/process/clock.js';
import { flushDirectory } from '../../runtime/process/sync-directory.js';
import {
  DELETED_VOLUMES_MAX,
  type DeletedClaim,
  TRASH_RETENTION_MS,
  type TrashItem,
  type TrashTarget,
  undeletedName,
} from '../../schemas/messages/deleted-volumes.js';
import { compareQuantities } from '../../schemas/meta/quantity.js';
import type { RootWork } from '../root-work/root-tasks.js';
import { DELETED, GONE, nameOf, parseName, withPrefix } from './directory-names.js';
import { VolumeError } from './pod-volumes.js';
import { type TrashRecord, TrashRecords } from './trash-records.js';
import { assertNotHeld } from './volume-directories.js';

/** For volumes on a disk of their own, which no eviction threshold covers. The kubelet's default for `nodefs`. */
const FREE_FRACTION_MIN = 0.1;

/** Reports a volume that is erased before its time. */
type ReportErased = (claim: DeletedClaim, reason: string) => void;

export class VolumeTrash {
  readonly #records: TrashRecords;
  readonly #change = createQueue();
  /** Separate from changes, because erasing may take minutes. */
  readonly #erasure = createQueue();
  #hasRemains = true;

  private constructor(
    private readonly root: string,
    private readonly asRoot: RootWork,
    clock: Clock,
  ) {
    this.#records = new TrashRecords(root, clock);
  }

  static async open(root: string, asRoot: RootWork, clock: Clock): Promise<VolumeTrash> {
    const trash = new VolumeTrash(root, asRoot, clock);
    await trash.#records.load(await trash.#names());
    return trash;
  }

  /** Moves a volume's directory, or the directory `from`, into the trash. Idempotent. */
  add(claim: DeletedClaim, from?: string): Promise<void> {
    return this.#change(async () => {
      if (from) {
        await mkdir(this.root, { recursive: true, mode: 0o700 });
        await this.#records.put(claim);
        return this.asRoot({ kind: 'move', from, to: this.#deletedPath(claim) });
      }
      // A retained volume may have been bound to another claim than the one in its directory's name.
      const name = (await this.#names()).find((each) => parseName(each)?.volume === claim.volume);
      if (name === undefined) return;
      const unique = this.#withFreeName(claim);
      await this.#records.put(unique);
      await this.#move(join(this.root, name), this.#deletedPath(unique));
    });
  }

  /** A restored cluster can fill a volume again whose earlier data is still in the trash. */
  #withFreeName(claim: DeletedClaim): DeletedClaim {
    return this.#hasData(claim) ? this.#withFreeName({ ...claim, volume: `${claim.volume}-again` }) : claim;
  }

  /** Includes undeleted volumes, because only the control plane knows whether their PersistentVolume was created. */
  list(): TrashItem[] {
    return this.#records.oldestFirst().flatMap((record) => {
      const { uptimeMs: _, isInPlace: __, ...item } = record;
      const remainingSeconds = Math.max(0, Math.round((TRASH_RETENTION_MS - this.#records.ageMs(record)) / 1000));
      return this.#hasData(record) || existsSync(this.#undeletedPath(record)) ? [{ ...item, remainingSeconds }] : [];
    });
  }

  /** Gives the directory to the claim that was created again, and returns its path. Idempotent. Throws VolumeError. */
  undelete(wanted: DeletedClaim): Promise<string> {
    return this.#change(async () => {
      const record = this.#get(wanted);
      const { namespaceUid, claim, capacity = 0, storageClassName = wanted.storageClassName } = record;
      if (!namespaceUid || namespaceUid !== wanted.namespaceUid || claim !== wanted.claim) throw notFound(wanted);
      // Otherwise the claim would evade its quota.
      if (storageClassName !== wanted.storageClassName || compareQuantities(wanted.capacity ?? 0, capacity) < 0)
        throw new VolumeError(`the claim must request at least ${capacity} of StorageClass "${storageClassName}"`);
      const path = this.#undeletedPath(record);
      const from = record.isInPlace ? join(this.root, nameOf(record)) : this.#deletedPath(record);
      if (existsSync(from)) {
        await this.#records.put(record); // A retry needs the record, so it must not expire now.
        await this.#move(from, path);
      }
      if (!existsSync(path)) throw notFound(wanted);
      return path;
    });
  }

  /** Gives a volume to a later namespace of the same name. Throws VolumeError. */
  assign(target: TrashTarget): Promise<void> {
    return this.#change(async () => {
      const record = target.isUnknown ? { ...(await this.#findOutside(target)), isInPlace: true } : this.#get(target);
      await this.#records.put({ ...record, namespaceUid: target.namespaceUid });
    });
  }

  /** The next sweep erases the files. Throws VolumeError. */
  async purge(target: TrashTarget): Promise<void> {
    if (target.isUnknown) await this.add(await this.#findOutside(target));
    return this.#change(async () => {
      const record = this.#get(target);
      if (!this.#hasData(record)) throw notFound(target);
      await this.#discard(record);
    });
  }

  /** Erases what has expired or exceeds the bounds, and what an interrupted erasure left. */
  async sweep(report: ReportErased): Promise<void> {
    await this.#change(async () => {
      for (const record of this.#records.oldestFirst())
        if (this.#records.ageMs(record) >= TRASH_RETENTION_MS) await this.#discard(record);
      for (const record of surplusOf(this.#records.oldestFirst())) {
        if (this.#hasData(record)) report(record, `the node keeps at most ${DELETED_VOLUMES_MAX} deleted volumes`);
        await this.#discard(record);
      }
      await this.#records.saveUptime();
    });
    await this.#eraseRemains();
    if (await this.#hasOwnDisk()) await this.#shrinkWhile(() => isNearlyFull(this.root), report);
  }

  /** Erases volumes, the oldest first, while the data directory's disk is short of space. */
  async reclaim(isShort: () => Promise<boolean>, report: ReportErased): Promise<void> {
    if (!(await this.#hasOwnDisk())) await this.#shrinkWhile(isShort, report);
  }

  async #shrinkWhile(isShort: () => Promise<boolean>, report: ReportErased): Promise<void> {
    // A directory that cannot be erased must not keep the others. The sweep reports it.
    const erase = () => this.#eraseRemains().catch(() => {});
    await erase();
    for (const record of this.#records.oldestFirst()) {
      if (!(await isShort())) return;
      await this.#change(async () => {
        if (!this.#hasData(record)) return;
        await this.#discard(record);
        report(record, 'the disk is nearly full');
      });
      await erase();
    }
  }

  /** Renames first, so that a partly erased directory is never undeleted. */
  async #discard(record: TrashRecord): Promise<void> {
    if (this.#hasData(record)) await this.#move(this.#deletedPath(record), join(this.root, GONE + nameOf(record)));
    this.#hasRemains = true;
    await this.#records.delete(record.volume);
  }

  #eraseRemains(): Promise<void> {
    return this.#erasure(async () => {
      if (!this.#hasRemains) return;
      this.#hasRemains = false;
      const errors: Error[] = [];
      for (const name of withPrefix(await this.#names(), GONE))
        await this.asRoot({ kind: 'remove', path: join(this.root, GONE + name) }).catch((error: Error) =>
          errors.push(error),
        );
      if (!errors[0]) return;
      this.#hasRemains = true;
      throw errors[0];
    });
  }

  async #findOutside(target: TrashTarget): Promise<DeletedClaim> {
    const found = (await this.#names()).map(parseName).find((directory) => directory?.volume === target.volume);
    if (!found || found.namespace !== target.namespace) throw notFound(target);
    assertNotHeld(this.root, found.volume); // It may be about to get its PersistentVolume.
    return found;
  }

  #get(target: TrashTarget): TrashRecord {
    const record = this.#records.get(target.volume);
    if (!record || record.namespace !== target.namespace) throw notFound(target);
    return record;
  }

  async #move(from: string, to: string): Promise<void> {
    await rename(from, to);
    await flushDirectory(this.root);
  }

  async #hasOwnDisk(): Promise<boolean> {
    return existsSync(this.root) && (await stat(this.root)).dev !== (await stat(dirname(this.root))).dev;
  }

  readonly #names = async (): Promise<string[]> => (existsSync(this.root) ? readdir(this.root) : []);
  readonly #hasData = (claim: DeletedClaim): boolean => existsSync(this.#deletedPath(claim));
  readonly #deletedPath = (claim: DeletedClaim): string => join(this.root, DELETED + nameOf(claim));
  readonly #undeletedPath = (claim: DeletedClaim): string =>
    join(this.root, nameOf({ ...claim, volume: undeletedName(claim.volume) }));
}

/** Takes from the namespace that has the most, so that one namespace cannot push out another's few volumes. */
function surplusOf(oldestFirst: readonly TrashRecord[]): TrashRecord[] {
  const groups = [...Map.groupBy(oldestFirst, ({ namespace }) => namespace).values()];
  const length = Math.max(0, oldestFirst.length - DELETED_VOLUMES_MAX);
  return Array.from({ length }, () => groups.reduce((a, b) => (b.length > a.length ? b : a)).shift()!);
}

async function isNearlyFull(directory: string): Promise<boolean> {
  const { bavail, blocks, ffree, files } = await statfs(directory);
  return bavail < blocks * FREE_FRACTION_MIN || ffree < files * FREE_FRACTION_MIN;
}

/** The same for another namespace's volume as for a missing one. */
const notFound = ({ volume }: TrashTarget): VolumeError =>
  new VolumeError(`the node has no deleted volume ${JSON.stringify(volume)} of this claim`);

/** Returns a function that runs its tasks one after another. */
function createQueue(): <T>(task: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (task) => {
    const result = last.then(task);
    last = result.catch(() => {});
    return result;
  };
}

/** Loads the trash only on a node where a volume has been deleted. */
import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TrashItem } from '../../schemas/messages/deleted-volumes.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { RootWork } from '../root-work/root-tasks.js';
import { DELETED, GONE, parseName, RECORD } from './directory-names.js';
import type { VolumeTrash } from './volume-trash.js';

export class LazyTrash {
  #trash: Promise<VolumeTrash> | undefined;
  #isUsed: boolean | undefined;

  constructor(
    private readonly root: string,
    private readonly asRoot: RootWork,
    private readonly clock: Clock,
  ) {}

  open(): Promise<VolumeTrash> {
    this.#isUsed = true;
    return (this.#trash ??= import('./volume-trash.js')
      .then((loaded) => loaded.VolumeTrash.open(this.root, this.asRoot, this.clock))
      .catch((error: Error) => {
        this.#trash = undefined;
        throw error;
      }));
  }

  /** Lists the directories outside the trash. The control plane drops those that it knows. */
  listOutside(): TrashItem[] {
    return (existsSync(this.root) ? readdirSync(this.root) : []).flatMap((name) => {
      const directory = parseName(name);
      const found = directory && lstatSync(join(this.root, name), { throwIfNoEntry: false });
      return found?.isDirectory() ? { ...directory!, deletedAt: found.mtime.toISOString(), isUnknown: true } : [];
    });
  }

  async openIfUsed(): Promise<VolumeTrash | undefined> {
    const isOfTrash = (name: string) => [DELETED, RECORD, GONE].some((prefix) => name.startsWith(prefix));
    this.#isUsed ??= existsSync(this.root) && readdirSync(this.root).some(isOfTrash);
    return this.#isUsed ? this.open() : undefined;
  }
}

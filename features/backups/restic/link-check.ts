/** Finds out whether unpacking a snapshot could write through one of its own symbolic links. */
import { posix } from 'node:path';

/** A line of `restic ls --json`. */
export interface ListedEntry {
  readonly name: string;
  readonly path: string;
  readonly type: string;
}

interface OpenDirectory {
  readonly path: string;
  /** The type of each entry so far. */
  readonly types: Map<string, string>;
}

/** Gets the entries in restic's order, in which a directory precedes its content. */
export class LinkCheck {
  /** The root, and the directories down to the last entry. */
  readonly #open: OpenDirectory[] = [{ path: '/', types: new Map() }];

  /** With `foldsNames`, names that differ only in case or in their Unicode form are the same. */
  constructor(private readonly foldsNames: boolean) {}

  /** False for an entry that no file system can have had, or that shares its name with a link. */
  accepts({ name, path, type }: ListedEntry): boolean {
    if (['', '.', '..'].includes(name) || name.includes('/')) return false;
    while (this.#open.length > 0 && this.#open.at(-1)!.path !== posix.dirname(path)) this.#open.pop();
    const types = this.#open.at(-1)?.types;
    if (!types) return false;
    const key = this.foldsNames ? name.normalize('NFD').toLowerCase().toUpperCase().normalize('NFD') : name;
    const rival = types.get(key);
    if (rival !== undefined && [rival, type].includes('symlink')) return false;
    types.set(key, type);
    if (type === 'dir') this.#open.push({ path, types: new Map() });
    return true;
  }
}

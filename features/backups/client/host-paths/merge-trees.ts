/** Compares a downloaded tree with the files that exist, and moves it into place. Follows no link, and deletes nothing. */
import {
  chmodSync,
  closeSync,
  constants,
  lchownSync,
  mkdirSync,
  openSync,
  readlinkSync,
  readSync,
  renameSync,
  unlinkSync,
} from 'node:fs';
import { isWithin } from '../../../../schemas/backups/host-paths.js';
import type { OpenDirectory } from './open-directory.js';
import { runTool } from './run-tool.js';

/** One entry of a directory. It need not exist. */
export interface Entry {
  readonly parent: OpenDirectory;
  readonly name: string;
}

export interface Difference {
  /** The entries that only the backup has. */
  missing: number;
  /** Those that exist with other content. */
  changed: number;
}

const CHUNK_BYTES = 1 << 20;
const CROSSING = '.troupe-restoring';
const SET_ID_BITS = 0o6000;
const EXECUTE_BITS = 0o111;
const chunks = [Buffer.alloc(CHUNK_BYTES), Buffer.alloc(CHUNK_BYTES)] as const;

const statOf = ({ parent, name }: Entry) => parent.stat(name);
const pathOf = ({ parent, name }: Entry): Buffer => parent.at(name);

/** Visits the entries of the directory `from`, each with its counterpart in the directory `to`. */
function forEachPair(from: Entry, to: Entry, visit: (from: Entry, to: Entry) => void): void {
  from.parent.within(from.name, (source) =>
    to.parent.within(to.name, (destination) => {
      for (const name of source.names()) visit({ parent: source, name }, { parent: destination, name });
    }),
  );
}

/**
 * Removes what would give the machine's users privileges: devices, file capabilities, and the setuid and setgid bits of
 * files. A node wrote the snapshot, and unlike a volume, a host path may be open to all users.
 */
export function disarm(entry: Entry): void {
  const stats = statOf(entry)!;
  if (stats.isDirectory())
    entry.parent.within(entry.name, (parent) => {
      for (const name of parent.names()) disarm({ parent, name });
    });
  else if (stats.isBlockDevice() || stats.isCharacterDevice()) unlinkSync(pathOf(entry));
  else if (stats.isFile() && stats.mode & (SET_ID_BITS | EXECUTE_BITS)) {
    lchownSync(pathOf(entry), stats.uid, stats.gid); // This clears the capabilities.
    chmodSync(pathOf(entry), stats.mode & 0o1777);
  }
}

function hasSameBytes(a: Entry, b: Entry): boolean {
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
  const files: number[] = [];
  try {
    for (const entry of [a, b]) files.push(openSync(pathOf(entry), flags));
    for (;;) {
      const [first, second] = chunks.map((chunk, i) => chunk.subarray(0, readSync(files[i]!, chunk)));
      if (!first!.equals(second!)) return false;
      if (first!.length === 0) return true;
    }
  } finally {
    for (const file of files) closeSync(file);
  }
}

function isSame(a: Entry, b: Entry): boolean {
  const [first, second] = [statOf(a)!, statOf(b)!];
  if ((first.mode & constants.S_IFMT) !== (second.mode & constants.S_IFMT)) return false;
  if (first.isSymbolicLink()) return readlinkSync(pathOf(a), 'latin1') === readlinkSync(pathOf(b), 'latin1');
  return !first.isFile() || (first.size === second.size && hasSameBytes(a, b));
}

/** Moves a downloaded entry. On another file system, it appears only when its copy is complete. */
function install(from: Entry, to: Entry): void {
  try {
    return renameSync(pathOf(from), pathOf(to));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
  }
  // A program's arguments cannot hold every name.
  const [source, staging] = [from.parent.at(CROSSING), to.parent.at(CROSSING)];
  runTool('rm', ['-rf', source.toString(), staging.toString()]);
  renameSync(pathOf(from), source);
  const directory = to.parent.createPrivate(CROSSING);
  try {
    runTool('cp', ['-a', source.toString(), directory.at('copy').toString()]);
    runTool('sync', ['-f', directory.at('.').toString()]);
    renameSync(directory.at('copy'), pathOf(to));
  } finally {
    directory.close();
    runTool('rm', ['-rf', staging.toString()]);
  }
}

export class TreeMerger {
  /** Where the earlier entries of the mounts are. */
  readonly asideInMounts: string[] = [];

  /**
   * Nothing at or below the `untouchable` paths is read, moved or added to. The `mounts` stay in place, and their
   * entries move to a directory `asideName` in each.
   */
  constructor(
    private readonly untouchable: readonly string[],
    private readonly mounts: readonly string[],
    private readonly asideName: string,
  ) {}

  compare(from: Entry, to: Entry, found: Difference = { missing: 0, changed: 0 }): Difference {
    if (this.#isUntouchable(to)) return found;
    const existing = statOf(to);
    if (!existing) found.missing++;
    else if (existing.isDirectory() && statOf(from)!.isDirectory())
      forEachPair(from, to, (source, destination) => this.compare(source, destination, found));
    else if (!isSame(from, to)) found.changed++;
    return found;
  }

  addMissing(from: Entry, to: Entry): void {
    if (this.#isUntouchable(to)) return;
    const existing = statOf(to);
    if (!existing) install(from, to);
    else if (existing.isDirectory() && statOf(from)!.isDirectory())
      forEachPair(from, to, (source, destination) => this.addMissing(source, destination));
  }

  /** Moves an entry. A directory stays if it has a mount or something untouchable, or if `keepsDirectory`. */
  moveAside(from: Entry, to: Entry, keepsDirectory: boolean): void {
    if (this.#isUntouchable(from)) return;
    const path = from.parent.pathOf(from.name);
    if (this.mounts.includes(path)) return from.parent.within(from.name, (mount) => this.#moveAsideWithin(mount));
    const mustStay = keepsDirectory || [...this.untouchable, ...this.mounts].some((one) => isWithin(path, one));
    if (!mustStay || !statOf(from)!.isDirectory()) return renameSync(pathOf(from), pathOf(to));
    mkdirSync(pathOf(to), 0o700);
    forEachPair(from, to, (source, destination) => this.moveAside(source, destination, false));
  }

  #moveAsideWithin(mount: OpenDirectory): void {
    const names = mount.names().filter((name) => name !== 'lost+found');
    if (names.length === 0) return;
    const aside = mount.createPrivate(this.asideName);
    try {
      for (const name of names) this.moveAside({ parent: mount, name }, { parent: aside, name }, false);
    } finally {
      aside.close();
    }
    this.asideInMounts.push(mount.pathOf(this.asideName));
  }

  #isUntouchable({ parent, name }: Entry): boolean {
    return this.untouchable.includes(parent.pathOf(name));
  }
}

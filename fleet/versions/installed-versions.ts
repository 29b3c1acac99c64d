/**
 * Stores the current and earlier versions of Troupe on this machine, each complete in its own directory. Installing a
 * newer package therefore neither affects running processes nor changes the version at the next start, and a rollback
 * is possible.
 */
import { hash } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  linkSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync, renameDurablySync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { isSelfContainedNode } from '../../runtime/process/self-contained-node.js';
import { type Release, release } from '../../schemas/release.js';
import { settingCatalog } from '../settings/setting-flags.js';
import { releaseOfUndescribed } from '../../migrations/readers/fleet/versions/undescribed-version.js';

const bundle = path.join('build', 'bundle');
/** The bundle's entry points: the main process, its child process, a host's lease thread and the log archive's thread. */
const entries = ['main.js', 'root-worker.js', 'lease-worker.js', 'log-worker.js'];
const extraPaths = [path.join('build', 'schemas', 'openapi', 'generated'), path.join('build', 'dashboard')];

interface VersionSelection {
  readonly current: string;
  /** The version that `troupe upgrade back` returns to. */
  readonly before?: string | undefined;
}

export class InstalledVersions {
  readonly #directory: string;

  constructor(data: string) {
    this.#directory = path.join(data, 'programs');
  }

  /** Undefined until a version has been selected. */
  get selection(): VersionSelection | undefined {
    return existsSync(this.#file) ? JSON.parse(readFileSync(this.#file, 'utf8')) : undefined;
  }

  /** Selects the version for the next start of the machine's processes. */
  select(name: string): void {
    const before = this.selection?.current;
    if (before === name) return;
    writeFileAtomicSync(this.#file, JSON.stringify({ current: name, before }), 0o644);
  }

  /** Restores an earlier selection, so that a version that failed to start does not become the rollback target. */
  restoreSelection(chosen: VersionSelection): void {
    writeFileAtomicSync(this.#file, JSON.stringify(chosen), 0o644);
  }

  /** Stores a copy of the running version and returns its name. */
  installRunningVersion(main = process.argv[1]!): string {
    const name = `${release.version}-${hash('sha256', readFileSync(main)).slice(0, 12)}`;
    const own = path.join(this.#directory, name);
    if (!existsSync(own)) storeVersion(main, own);
    chmodSync(this.#directory, 0o755);
    makeWorldReadable(own);
    return name;
  }

  /** Moves a complete directory into place as a version. */
  installFrom(directory: string, name: string): void {
    makeWorldReadable(directory);
    renameDurablySync(directory, this.directoryOf(name));
  }

  /** Deletes unfinished versions, and all others but the current and the previous one. */
  removeUnused(): void {
    const { current, before } = this.selection ?? {};
    for (const name of readdirSync(this.#directory)) {
      if (!/^\d/.test(name) || name === current || name === before) continue;
      // A power cut must not leave part of a version under its name.
      const unfinished = this.directoryOf(name.replace(/(\.new)?$/, '.new'));
      if (!name.endsWith('.new')) {
        rmSync(unfinished, { recursive: true, force: true });
        renameSync(this.directoryOf(name), unfinished);
      }
      rmSync(unfinished, { recursive: true, force: true });
    }
  }

  directoryOf(name: string): string {
    return path.join(this.#directory, name);
  }

  /** The storage formats that a stored version supports. */
  releaseOf(name: string): Release {
    const file = path.join(this.#directory, name, 'release.json');
    if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8'));
    return releaseOfUndescribed(name);
  }

  /** The settings that a stored version supports. One that lists none is taken to support none. */
  knownFlagsOf(name: string): readonly string[] {
    const file = path.join(this.#directory, name, 'settings.json');
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [];
  }

  /** The command line of a stored version: Node, its flags and the main script. Undefined if the version is missing. */
  commandOf(name: string): readonly [string, ...string[]] | undefined {
    const own = path.join(this.#directory, name);
    if (!existsSync(own)) return undefined;
    const flags: readonly string[] = JSON.parse(readFileSync(path.join(own, 'flags.json'), 'utf8'));
    return [path.join(own, 'node'), ...flags, path.join(own, bundle, 'main.js')];
  }

  get #file(): string {
    return path.join(this.#directory, 'chosen.json');
  }
}

/**
 * Makes the files world-readable regardless of the umask, because hosts and gateways run as separate users. The Node
 * binary is skipped, since it may be a link to the installed file.
 */
function makeWorldReadable(directory: string): void {
  chmodSync(directory, 0o755);
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const name = path.join(directory, entry.name);
    if (entry.isDirectory()) makeWorldReadable(name);
    else if (entry.name !== 'node') chmodSync(name, 0o644);
  }
}

/** `from` is the bundle's directory, which may also contain chunks of earlier builds. */
function copyBundle(from: string, to: string): void {
  for (const name of chunksOf(from)) copyFileSync(path.join(from, name), path.join(to, bundle, name));
  const root = path.resolve(from, '..', '..');
  for (const name of extraPaths) cpSync(path.join(root, name), path.join(to, name), { recursive: true });
  linkRunningNode(to);
}

/** An executable that needs its installation's libraries gets a symbolic link, so that it is upgraded with them. */
export function linkRunningNode(versionDirectory: string, isSelfContained = isSelfContainedNode()): void {
  const node = path.join(versionDirectory, 'node');
  if (!isSelfContained) return symlinkSync(process.execPath, node);
  try {
    linkSync(process.execPath, node); // A package upgrade replaces the directory entry, not the file.
  } catch {
    copyFileSync(process.execPath, node);
  }
}

/** Finds the bundle's chunks by following imports from the entry points. */
function chunksOf(directory: string): ReadonlySet<string> {
  const found = new Set(entries);
  for (const name of found) {
    const text = readFileSync(path.join(directory, name), 'utf8');
    for (const [, other = ''] of text.matchAll(/["']\.\/([\w.-]+\.js)["']/g))
      if (existsSync(path.join(directory, other))) found.add(other);
  }
  return found;
}

/**
 * Replaces this process with the selected version if that is a different one. A new machine selects the running
 * version.
 */
export function execSelectedVersion(versions: InstalledVersions): void {
  if (!versions.selection) versions.select(versions.installRunningVersion());
  const line = versions.commandOf(versions.selection!.current);
  if (line === undefined || line.at(-1) === process.argv[1]) return;
  process.execve!(line[0], [...line, ...process.argv.slice(2)], process.env);
}

/** Leaves nothing behind if it throws. */
function storeVersion(main: string, directory: string): void {
  const unfinished = `${directory}.new`;
  rmSync(unfinished, { recursive: true, force: true });
  try {
    ensureDirectory(path.join(unfinished, bundle));
    copyBundle(path.dirname(main), unfinished);
    writeFileAtomicSync(path.join(unfinished, 'flags.json'), JSON.stringify(process.execArgv), 0o644);
    writeFileAtomicSync(path.join(unfinished, 'release.json'), JSON.stringify(release), 0o644);
    writeFileAtomicSync(path.join(unfinished, 'settings.json'), JSON.stringify([...settingCatalog().keys()]), 0o644);
    renameDurablySync(unfinished, directory);
  } catch (error) {
    rmSync(unfinished, { recursive: true, force: true });
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    const full = `cannot store this version in ${path.dirname(directory)}, because the disk is full`;
    throw new Error(`${full}: free at least 300 MiB, and repeat the command`, { cause: error });
  }
}

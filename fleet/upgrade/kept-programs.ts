/**
 * The versions of Troupe that this machine runs and ran before, each whole in a folder of its own: a newer package takes nothing from under what runs, nor does the machine's next start
 * bring another version, and there is a way back.
 */
import { hash } from 'node:crypto';
import { chmodSync, copyFileSync, cpSync, existsSync, linkSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync, renameDurablySync } from '../../runtime/process/atomic-file.js';
import { makeFolder } from '../../runtime/process/make-folder.js';
import { type Release, release, UNSAID_FORMAT } from '../../schemas/release.js';
import { settingCatalog } from '../settings/setting-flags.js';

const bundle = path.join('build', 'bundle');
/** What starts, and what it starts as a process of its own. */
const entries = ['main.js', 'root-worker.js'];
const others = [path.join('build', 'schemas', 'openapi', 'generated')];

interface Chosen {
  readonly current: string;
  /** Where `troupe upgrade back` leads. */
  readonly before?: string | undefined;
}

export class KeptPrograms {
  readonly #folder: string;

  constructor(data: string) {
    this.#folder = path.join(data, 'programs');
  }

  /** Undefined until something is chosen. */
  get chosen(): Chosen | undefined {
    return existsSync(this.#file) ? JSON.parse(readFileSync(this.#file, 'utf8')) : undefined;
  }

  /** The next start of the machine's programs runs it. */
  choose(name: string): void {
    const before = this.chosen?.current;
    if (before === name) return;
    writeFileAtomicSync(this.#file, JSON.stringify({ current: name, before }), 0o644);
  }

  /** As if nothing had been chosen since: a version that did not begin is no way back. */
  chooseAgain(chosen: Chosen): void {
    writeFileAtomicSync(this.#file, JSON.stringify(chosen), 0o644);
  }

  /** Keeps the version that runs this code, and answers its name. */
  keepOwn(main = process.argv[1]!): string {
    const name = `${release.version}-${hash('sha256', readFileSync(main)).slice(0, 12)}`;
    const own = path.join(this.#folder, name);
    if (!existsSync(own)) {
      const unfinished = `${own}.new`;
      rmSync(unfinished, { recursive: true, force: true });
      makeFolder(path.join(unfinished, bundle));
      copyProgram(path.dirname(main), unfinished);
      writeFileAtomicSync(path.join(unfinished, 'flags.json'), JSON.stringify(process.execArgv), 0o644);
      writeFileAtomicSync(path.join(unfinished, 'release.json'), JSON.stringify(release), 0o644);
      writeFileAtomicSync(path.join(unfinished, 'settings.json'), JSON.stringify([...settingCatalog().keys()]), 0o644);
      renameDurablySync(unfinished, own);
    }
    chmodSync(this.#folder, 0o755);
    openToAll(own);
    return name;
  }

  /** Which formats a kept version knows. */
  releaseOf(name: string): Release {
    const file = path.join(this.#folder, name, 'release.json');
    if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8'));
    return { version: name, format: UNSAID_FORMAT, formatOldest: UNSAID_FORMAT };
  }

  /** The settings that a kept version can apply; undefined for a release without settings. */
  knownFlagsOf(name: string): readonly string[] | undefined {
    const file = path.join(this.#folder, name, 'settings.json');
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
  }

  /** Node, its flags, and the program. Undefined where it isn't there. */
  lineOf(name: string): readonly [string, ...string[]] | undefined {
    const own = path.join(this.#folder, name);
    if (!existsSync(own)) return undefined;
    const flags: readonly string[] = JSON.parse(readFileSync(path.join(own, 'flags.json'), 'utf8'));
    return [path.join(own, 'node'), ...flags, path.join(own, bundle, 'main.js')];
  }

  get #file(): string {
    return path.join(this.#folder, 'chosen.json');
  }
}

/** Hosts and gateways run it as users of their own, whatever the umask was of whoever typed the command. Node stays as it is, since it may be the installed file itself. */
function openToAll(folder: string): void {
  chmodSync(folder, 0o755);
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const name = path.join(folder, entry.name);
    if (entry.isDirectory()) openToAll(name);
    else if (entry.name !== 'node') chmodSync(name, 0o644);
  }
}

/** `from` is the folder of the bundle, which may have files of earlier ones, too. */
function copyProgram(from: string, to: string): void {
  for (const name of chunksOf(from)) copyFileSync(path.join(from, name), path.join(to, bundle, name));
  const root = path.resolve(from, '..', '..');
  for (const name of others) cpSync(path.join(root, name), path.join(to, name), { recursive: true });
  const node = path.join(to, 'node');
  try {
    linkSync(process.execPath, node); // A package's upgrade replaces the name, and not the file.
  } catch {
    copyFileSync(process.execPath, node);
  }
}

/** Files name others that they load. */
function chunksOf(folder: string): ReadonlySet<string> {
  const found = new Set(entries);
  for (const name of found) {
    const text = readFileSync(path.join(folder, name), 'utf8');
    for (const [, other = ''] of text.matchAll(/["']\.\/([\w.-]+\.js)["']/g))
      if (existsSync(path.join(folder, other))) found.add(other);
  }
  return found;
}

/** This process becomes the chosen version, if it is another one. In a new cluster that is the one that runs. */
export function becomeChosen(programs: KeptPrograms): void {
  if (!programs.chosen) programs.choose(programs.keepOwn());
  const line = programs.lineOf(programs.chosen!.current);
  if (line === undefined || line.at(-1) === process.argv[1]) return;
  process.execve!(line[0], [...line, ...process.argv.slice(2)], process.env);
}

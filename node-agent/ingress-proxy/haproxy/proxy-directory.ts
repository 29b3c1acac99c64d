/**
 * HAProxy's directory. Its files contain private keys, so only the owner can read them. Each is replaced atomically.
 * If the directory is on a disk, they are links to files in shared memory. The sockets stay, because a logout may empty
 * shared memory, and the agent must still find HAProxy then.
 */
import { createHash } from 'node:crypto';
import { existsSync, linkSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { LinkedFiles } from './linked-files.js';
import { CONFIG_FILE } from './proxy-files.js';
import { PIPE_FILE } from '../requests/request-pipe.js';
import { isInMemory } from '../../../runtime/process/memory-file-systems.js';
import type { SharedMemory } from '../../volumes/shared-memory.js';

/** Holds the fingerprint of the files that the running HAProxy has applied. */
const APPLIED_FILE = 'applied';
const NEXT_DIRECTORY = 'next';
const ownFiles: readonly string[] = [
  APPLIED_FILE,
  NEXT_DIRECTORY,
  PIPE_FILE,
  'haproxy.log',
  'master.sock',
  'worker.sock',
];

export class ProxyDirectory {
  /** The contents that this agent wrote to the active files. */
  #texts: ReadonlyMap<string, string> = new Map();
  #nextTexts: ReadonlyMap<string, string> = new Map();
  readonly #linked: LinkedFiles | undefined;

  constructor(
    readonly path: string,
    sharedMemory?: SharedMemory,
  ) {
    mkdirSync(path, { recursive: true, mode: 0o700 });
    if (sharedMemory && !isInMemory(path)) this.#linked = new LinkedFiles(sharedMemory);
  }

  get next(): string {
    return path.join(this.path, NEXT_DIRECTORY);
  }

  /** Stages the files that differ from the active ones, or all files (`isWhole`) so that they can be checked. */
  writeNext(texts: ReadonlyMap<string, string>, isWhole: boolean): void {
    rmSync(this.next, { recursive: true, force: true });
    mkdirSync(this.next, { mode: 0o700 });
    const present = new Set(readdirSync(this.path));
    for (const [file, text] of texts) {
      const [active, staged] = [path.join(this.path, file), path.join(this.next, file)];
      const isPresent = this.#texts.get(file) === text && present.has(file) && (!this.#linked || existsSync(active));
      if (isPresent && isWhole) linkSync(active, staged);
      if (!isPresent) this.#write(staged, text);
    }
    this.#nextTexts = texts;
    this.#linked?.removeUnlinked([this.path, this.next]);
  }

  #write(file: string, text: string): void {
    if (this.#linked) this.#linked.write(file, text);
    else writeFileSync(file, text, { mode: 0o600 });
  }

  /** Replaces the active files with the staged ones, each atomically and the configuration last. */
  activateStaged(): void {
    const names = readdirSync(this.next).sort((a, b) => Number(a === CONFIG_FILE) - Number(b === CONFIG_FILE));
    for (const name of names) renameSync(path.join(this.next, name), path.join(this.path, name));
    rmSync(this.next, { recursive: true });
    const left = readdirSync(this.path).filter((name) => !this.#nextTexts.has(name) && !ownFiles.includes(name));
    for (const name of left) rmSync(path.join(this.path, name), { recursive: true });
    this.#texts = this.#nextTexts;
    this.#linked?.removeUnlinked([this.path]);
  }

  read(file: string): string | undefined {
    try {
      return readFileSync(path.join(this.path, file), 'utf8');
    } catch {
      return undefined;
    }
  }

  get applied(): string | undefined {
    return this.read(APPLIED_FILE);
  }

  set applied(mark: string) {
    writeFileSync(path.join(this.path, APPLIED_FILE), mark, { mode: 0o600 });
  }

  clear(): void {
    this.#texts = new Map();
    for (const name of readdirSync(this.path)) rmSync(path.join(this.path, name), { recursive: true, force: true });
    this.#linked?.removeUnlinked([]);
  }
}

/** Computes a fingerprint of a set of files. Most files do not change, so their digests are cached. */
export class Fingerprints {
  #known = new Map<string, { readonly text: string; readonly digest: string }>();

  of(texts: ReadonlyMap<string, string>): string {
    const all = Array.from(texts, ([file, text]) => {
      const known = this.#known.get(file);
      return [file, known?.text === text ? known : { text, digest: digestOf(text) }] as const;
    });
    this.#known = new Map(all);
    const lines = all.map(([file, { digest }]) => `${file} ${digest}\n`).sort();
    return digestOf(lines.join('')).slice(0, 32);
  }
}

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex');

/**
 * What one job of a worker may do in one repository. restic names each file but `config` after its SHA-256, so checking
 * that hash keeps a file's content from changing, whatever the target enforces and however requests overlap.
 */
import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { type ByteRange, RelayError, type RepositoryFiles, type StoredFile } from './repository-files.js';

export interface RepositoryFile {
  readonly type: 'config' | 'data' | 'index' | 'keys' | 'locks' | 'snapshots';
  /** Empty for `config`. */
  readonly name: string;
}

export interface Upload {
  readonly size: number;
  readonly chunks: AsyncIterable<Uint8Array>;
}

export const FILE_NAME = /^[0-9a-f]{64}$/;

/** These have a few hundred bytes, and are held in memory. */
const SMALL_TYPES: readonly RepositoryFile['type'][] = ['config', 'keys', 'locks', 'snapshots'];
const SMALL_BYTES_MAX = 64 * 1024;
/** restic's own limit for a pack. */
const FILE_BYTES_MAX = 4 * 1024 ** 3;
/** A job repeats the backup of a volume only a few times. */
const SNAPSHOTS_MAX = 16;
/** restic holds one, and two while it renews that. A killed restic leaves its own behind. */
const LOCKS_MAX = 16;
/** restic's packs and indexes are larger, except for the last ones of an attempt and one index every ten minutes. */
const FULL_FILE_BYTES_MIN = 1024 ** 2;
/** Keeps a job from using up the target's inodes, or making the index too long to list, with next to no data. */
const PARTIAL_FILES_MAX = 500;

export class GuardedRepository {
  /** The names of those that this job has added. */
  readonly #snapshots = new Set<string>();
  readonly #locks = new Set<string>();
  readonly #partialFiles = new Set<string>();
  /** Changes that depend on what exists run one after another. */
  #latest: Promise<unknown> = Promise.resolve();
  #mayAdd: boolean;

  constructor(
    private readonly files: RepositoryFiles,
    mayAdd: boolean,
    /** Undoes an interrupted creation. */
    private readonly removeUnusedKeys: () => Promise<void>,
  ) {
    this.#mayAdd = mayAdd;
  }

  sizeOf(file: RepositoryFile, signal: AbortSignal): Promise<number | undefined> {
    return this.files.sizeOf(pathOf(file), signal);
  }

  read(file: RepositoryFile, range: ByteRange, signal: AbortSignal): AsyncIterable<Uint8Array> {
    return this.files.read(pathOf(file), range, signal);
  }

  async list(type: RepositoryFile['type'], signal: AbortSignal): Promise<StoredFile[]> {
    if (type === 'data') throw refusal('only pruning and checks list the packs');
    return (await this.files.list(type, signal)).filter(({ name }) => FILE_NAME.test(name));
  }

  create(signal: AbortSignal): Promise<void> {
    return this.#inTurn(async () => {
      await this.#assertNew(signal);
      await this.files.prepare(signal);
      if ((await this.list('keys', signal)).length > 0) await this.removeUnusedKeys();
    });
  }

  /** Succeeds without a write if the file has this content already, because restic repeats requests. */
  async add(file: RepositoryFile, { size, chunks }: Upload, signal: AbortSignal): Promise<void> {
    this.#assertMayAdd();
    const isSmall = SMALL_TYPES.includes(file.type);
    if (!(size > 0 && size <= (isSmall ? SMALL_BYTES_MAX : FILE_BYTES_MAX))) throw refusal('the size is not allowed');
    const checked = file.type === 'config' ? chunks : checkHash(chunks, file.name);
    if (isSmall) {
      const content = await buffer(checked);
      return this.#inTurn(() => this.#addSmall(file, content, signal));
    }
    if (size < FULL_FILE_BYTES_MIN) note(this.#partialFiles, file, PARTIAL_FILES_MAX, 'small packs and indexes');
    if (await this.#has(file, size, signal)) for await (const _ of checked);
    else await this.files.write(pathOf(file), { size, sha256: file.name, chunks: checked }, signal);
  }

  async remove(file: RepositoryFile, signal: AbortSignal): Promise<void> {
    this.#assertMayAdd();
    if (file.type !== 'locks') throw refusal('a worker can delete only locks');
    await this.files.remove(pathOf(file), signal);
    this.#locks.delete(file.name);
  }

  /**
   * Ends the job's access, and removes its locks and the snapshots that it has added, except for `keptId`. The others
   * are failed attempts or inventions, which no catalog would list. Returns whether the job has added that snapshot.
   */
  async conclude(keptId: string | undefined, signal: AbortSignal): Promise<boolean> {
    this.#mayAdd = false;
    await this.#latest;
    for (const name of this.#locks) await this.files.remove(pathOf({ type: 'locks', name }), signal);
    for (const name of this.#snapshots)
      if (name !== keptId) await this.files.remove(pathOf({ type: 'snapshots', name }), signal);
    if (keptId === undefined || !this.#snapshots.has(keptId)) return false;
    return (await this.sizeOf({ type: 'snapshots', name: keptId }, signal)) !== undefined;
  }

  async #addSmall(file: RepositoryFile, content: Buffer, signal: AbortSignal): Promise<void> {
    if (file.type === 'config' || file.type === 'keys') await this.#assertNew(signal);
    if (await this.#has(file, content.length, signal)) return;
    // restic gives up after 20 keys, and after one that opens with the password but does not fit the repository.
    if (file.type === 'keys' && (await this.list('keys', signal)).length > 0) throw refusal('the repository has a key');
    // Before the write, which may take effect although it fails.
    if (file.type === 'snapshots') note(this.#snapshots, file, SNAPSHOTS_MAX);
    if (file.type === 'locks') note(this.#locks, file, LOCKS_MAX);
    const sha256 = createHash('sha256').update(content).digest('hex');
    await this.files.write(pathOf(file), { size: content.length, sha256, chunks: [content] }, signal);
  }

  async #has(file: RepositoryFile, size: number, signal: AbortSignal): Promise<boolean> {
    const stored = await this.sizeOf(file, signal);
    if (stored !== undefined && stored !== size) throw refusal('a worker cannot replace a file');
    return stored !== undefined;
  }

  async #assertNew(signal: AbortSignal): Promise<void> {
    if ((await this.files.sizeOf('config', signal)) !== undefined) throw refusal('the repository exists');
  }

  #assertMayAdd(): void {
    if (!this.#mayAdd) throw refusal('this job may only read');
  }

  #inTurn(change: () => Promise<void>): Promise<void> {
    const next = this.#latest.then(() => this.#assertMayAdd()).then(change);
    this.#latest = next.catch(() => undefined);
    return next;
  }
}

export const refusal = (cause: string): RelayError => new RelayError(403, `refused by the control plane: ${cause}`);

function note(names: Set<string>, { type, name }: RepositoryFile, countMax: number, what: string = type): void {
  if (names.size >= countMax) throw refusal(`a job can have at most ${countMax} ${what}`);
  names.add(name);
}

function pathOf({ type, name }: RepositoryFile): string {
  if (type === 'config') return type;
  return type === 'data' ? `data/${name.slice(0, 2)}/${name}` : `${type}/${name}`;
}

/** Withholds the last chunk until the hash is known, so that the target never receives a wrong file in full. */
async function* checkHash(chunks: AsyncIterable<Uint8Array>, sha256: string): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  let withheld: Uint8Array | undefined;
  for await (const chunk of chunks) {
    hash.update(chunk);
    if (withheld) yield withheld;
    withheld = chunk;
  }
  if (hash.digest('hex') !== sha256) throw refusal("the file's name is not the hash of its content");
  if (withheld) yield withheld;
}

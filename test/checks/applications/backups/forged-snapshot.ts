/** Writes snapshots that no restic would make, as a worker with a repository's password can. The format is in restic's design document. */
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { RepositoryAccess } from '../../../../schemas/messages/backup-jobs.js';
import { seal } from './restic-cipher.js';

export type ForgedEntry = { readonly name: string } & (
  | { readonly type: 'dir'; readonly entries: readonly ForgedEntry[] }
  | { readonly type: 'symlink'; readonly linktarget: string }
  /** The index lists the data of a damaged file, but the data cannot be decrypted. */
  | { readonly type: 'file'; readonly text: string; readonly mode?: number; readonly isDamaged?: boolean }
);

/** Go's bits for the types of files. */
const MODES = { dir: 2 ** 31 + 0o755, symlink: 2 ** 27 + 0o777, file: 0o644 };
const TIME = '2025-01-01T00:00:00Z';

const hashOf = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');

/** For an existing repository in a directory. */
export class SnapshotForger {
  readonly #directory: string;
  readonly #key: Buffer;

  constructor(executable: string, { target, repository, password }: RepositoryAccess) {
    this.#directory = path.join(target, repository);
    const env = { RESTIC_REPOSITORY: this.#directory, RESTIC_PASSWORD: password };
    const printed = execFileSync(executable, ['--no-cache', 'cat', 'masterkey'], { env, encoding: 'utf8' });
    const { encrypt, mac } = JSON.parse(printed) as { encrypt: string; mac: { k: string; r: string } };
    this.#key = Buffer.concat([encrypt, mac.k, mac.r].map((part) => Buffer.from(part, 'base64')));
  }

  /** Keeps the order of the entries. Returns the snapshot's ID. */
  write(entries: readonly ForgedEntry[]): string {
    return this.#writeJson('snapshots', { time: TIME, tree: this.#writeTree(entries), paths: ['/data'] });
  }

  #writeTree(entries: readonly ForgedEntry[]): string {
    const nodes = entries.map((entry) => this.#nodeOf(entry));
    return this.#writeBlob('tree', Buffer.from(`${JSON.stringify({ nodes })}\n`));
  }

  #nodeOf(entry: ForgedEntry): object {
    const { name, type } = entry;
    const owner = { uid: process.getuid!(), gid: process.getgid!() };
    const common = { name, type, mode: MODES[type], mtime: TIME, atime: TIME, ctime: TIME, ...owner };
    if (entry.type === 'dir') return { ...common, subtree: this.#writeTree(entry.entries) };
    if (entry.type === 'symlink') return { ...common, linktarget: entry.linktarget };
    const content = [this.#writeBlob('data', Buffer.from(entry.text), entry.isDamaged)];
    return { ...common, mode: entry.mode ?? MODES.file, size: entry.text.length, content };
  }

  /** Each blob has a pack and an index of its own. A reader needs no pack header. */
  #writeBlob(type: 'tree' | 'data', plain: Buffer, isDamaged = false): string {
    const sealed = seal(isDamaged ? randomBytes(this.#key.length) : this.#key, plain);
    const [id, pack] = [hashOf(plain), hashOf(sealed)];
    this.#writeFile(path.join('data', pack.slice(0, 2), pack), sealed);
    this.#writeJson('index', { packs: [{ id: pack, blobs: [{ id, type, offset: 0, length: sealed.length }] }] });
    return id;
  }

  #writeJson(kind: string, value: object): string {
    const sealed = seal(this.#key, Buffer.from(JSON.stringify(value)));
    this.#writeFile(path.join(kind, hashOf(sealed)), sealed);
    return hashOf(sealed);
  }

  #writeFile(name: string, bytes: Buffer): void {
    const file = path.join(this.#directory, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, bytes);
  }
}

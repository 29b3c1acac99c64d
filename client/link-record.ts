/**
 * Records the target of a project's link in its Git directory, which `git clean` spares. The link can then be restored
 * by a command that has another state directory, such as one that runs with sudo, or without it.
 */
import { chmodSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../runtime/process/atomic-file.js';
import { tryReadText } from '../runtime/process/try-read.js';
import { findGitRepository } from './git-repository.js';

const READABLE_BY_ALL = 0o644;

export class LinkRecord {
  /** Undefined outside a repository. */
  readonly #file: string | undefined;

  /** The file is named after the project's `identity`, so that a copy of the repository does not get the cluster. */
  constructor(project: string, identity: string | undefined) {
    const repository = identity === undefined ? undefined : findGitRepository(project);
    this.#file = repository && path.join(repository.gitDirectory, `troupe-data-${identity?.replace(' ', '-')}`);
  }

  /** Undefined if the recorded directory is known to be gone. One that this user cannot reach may exist. */
  findTarget(): string | undefined {
    const target = this.#read();
    if (!path.isAbsolute(target)) return undefined;
    try {
      statSync(target);
      return target;
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'EACCES' ? target : undefined;
    }
  }

  /** Idempotent. Never throws, because the repository may be read-only. */
  save(target: string): void {
    if (this.#file === undefined || this.#read() === target) return;
    try {
      writeFileAtomicSync(this.#file, target, READABLE_BY_ALL);
      chmodSync(this.#file, READABLE_BY_ALL); // Regardless of root's umask.
    } catch {
      // The home's own record still serves this user.
    }
  }

  remove(target: string): void {
    if (this.#file !== undefined && this.#read() === target) rmSync(this.#file, { force: true });
  }

  #read(): string {
    return this.#file === undefined ? '' : tryReadText(this.#file);
  }
}

/** The NATS keys and Redis passwords of a distributed cluster. Each is created at its first use. */
import path from 'node:path';
import type { UserKey } from '../../bus/user-keys.js';
import { distributedPath } from '../../server/distributed/layout.js';
import { type Member, memberId } from '../permissions/members.js';
import { ensurePassword, ensureUserKey, makePrivateDirectory } from '../permissions/secret-files.js';

export class Credentials {
  readonly #directory: string;
  /** Each takes 13 ms to derive. */
  readonly #keys = new Map<string, UserKey>();

  constructor(dataDirectory: string) {
    this.#directory = makePrivateDirectory(distributedPath(dataDirectory, 'keys'));
  }

  keyFile(member: Member): string {
    return path.join(this.#directory, `${memberId(member)}.nkey`);
  }

  key(member: Member): UserKey {
    const file = this.keyFile(member);
    const key = this.#keys.get(file) ?? ensureUserKey(file);
    this.#keys.set(file, key);
    return key;
  }

  password(user: string): string {
    return ensurePassword(path.join(this.#directory, `${user}.password`));
  }
}

/** Authenticates tokens from a static token file. Each line is `token,user,uid,"group1,group2"`. */
import { createHash } from 'node:crypto';
import type { TokenVerifier } from './authenticator.js';
import { authenticated, type User } from './user.js';

const FIELD = /("(?:[^"]|"")*"|[^",]*)(,|$)/y;

/** Throws if the line is not valid CSV. */
function fieldsOf(line: string): readonly string[] {
  const fields: string[] = [];
  FIELD.lastIndex = 0;
  for (;;) {
    const [, text = '', end] = FIELD.exec(line) ?? [];
    if (end === undefined) throw new Error('a quote is missing or appears in the middle of a field');
    fields.push((text.startsWith('"') ? text.slice(1, -1).replaceAll('""', '"') : text).trim());
    if (end === '') return fields;
  }
}

/** Tokens are looked up by digest, so that lookup time reveals nothing about other tokens. */
const keyOf = (token: string): string => createHash('sha256').update(token).digest('base64');

export class StaticTokens implements TokenVerifier {
  readonly #users = new Map<string, User>();

  /** Throws an Error with the number of the first invalid line. */
  constructor(text: string) {
    for (const [i, line] of text.split(/\r?\n/).entries()) {
      if (line.trim() === '' || line.startsWith('#')) continue;
      try {
        this.#add(fieldsOf(line));
      } catch (error) {
        throw new Error(`line ${i + 1}: ${(error as Error).message}`);
      }
    }
  }

  verify(token: string): User | undefined {
    return this.#users.get(keyOf(token));
  }

  #add([token = '', name = '', uid, groups = '']: readonly string[]): void {
    if (uid === undefined) throw new Error('a token, a user and a uid are required');
    if (token === '') throw new Error('the token is empty');
    if (this.#users.has(keyOf(token))) throw new Error('the token also appears on another line');
    const listed = groups.split(',').flatMap((group) => group.trim() || []);
    this.#users.set(keyOf(token), authenticated({ name, groups: listed, ...(uid && { uid }) }));
  }
}

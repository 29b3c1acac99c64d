import type { Reader } from './reader.js';
import { PatternError } from './syntax.js';

export interface Flags {
  /** Ignores case. */
  readonly i: boolean;
  /** `^` and `$` match at line boundaries. */
  readonly m: boolean;
  /** `.` matches a newline. */
  readonly s: boolean;
  /** `*` is lazy and `*?` greedy. */
  readonly U: boolean;
}

interface FlagChange {
  readonly on: string;
  readonly off: string;
}

/**
 * Parses a construct that starts with `(?`: a flag change such as `(?i)`, or a group opener such as `(?:`, `(?i-s:` or
 * `(?P<name>`.
 */
export function parseFlagsGroup(reader: Reader): FlagChange & { readonly isGroup: boolean } {
  const { rest } = reader;
  if (reader.take(/\(\?P?<(?=.)/sy)) {
    const name = reader.take(/[^>]*>/y);
    if (name && /^\w+>$/.test(name[0])) return { on: '', off: '', isGroup: true };
    throw new PatternError('invalid named capture', name ? rest.slice(0, rest.indexOf('>') + 1) : rest);
  }
  const flags = reader.take(/\(\?([imsU]*)(?:-([imsU]+))?([:)])/y);
  if (flags) return { on: flags[1]!, off: flags[2] ?? '', isGroup: flags[3] === ':' };
  const invalid = /^\(\?[imsU]*(?:-[imsU]*)?.?/su.exec(rest)![0];
  throw new PatternError('invalid or unsupported Perl syntax', invalid);
}

export function applyFlagChange(flags: Flags, { on, off }: FlagChange): Flags {
  const value = (flag: keyof Flags) => (on.includes(flag) || flags[flag]) && !off.includes(flag);
  return { i: value('i'), m: value('m'), s: value('s'), U: value('U') };
}

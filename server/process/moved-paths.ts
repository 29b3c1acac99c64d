/** Makes the paths of a cluster's kept settings follow its project when that has been moved. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { HomeRecord } from '../../client/project-data.js';

/** A path is a word of its own, or follows `--flag=`. */
const PATH_WORD = /^(--[\w-]+=)?(\/.*)$/s;

/** Rewrites each string in `record` that names a path in an earlier place of the project, unless that still exists. */
export function followMovedProject<T>(record: T, { project, formerProjects = [] }: HomeRecord): T {
  const follow = (word: string): string => {
    const [, flag = '', file] = PATH_WORD.exec(word) ?? [];
    const former = file && formerProjects.find((one) => `${file}${path.sep}`.startsWith(`${one}${path.sep}`));
    if (!file || !former || existsSync(file)) return word;
    return flag + path.join(project, path.relative(former, file));
  };
  return JSON.parse(JSON.stringify(record), (_, value: unknown) => (typeof value === 'string' ? follow(value) : value));
}

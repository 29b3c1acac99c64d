/** Reads the directories and links of log collectors, which others may remove at any time. */
import { readdirSync, readlinkSync } from 'node:fs';
import path from 'node:path';

export function orUndefined<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

export const namesIn = (directory: string): string[] => orUndefined(() => readdirSync(directory)) ?? [];
export const targetOf = (link: string): string | undefined => orUndefined(() => readlinkSync(link));

export interface ContainerLink {
  readonly link: string;
  readonly file: string;
  /** The pod's directory. */
  readonly pod: string;
}

/** Lists the links in `root`/containers that point into `root`/pods. */
export function containerLinksIn(root: string): ContainerLink[] {
  return namesIn(path.join(root, 'containers')).flatMap((name) => {
    const link = path.join(root, 'containers', name);
    const file = targetOf(link);
    if (!file?.startsWith(`${path.join(root, 'pods')}/`)) return [];
    return [{ link, file, pod: path.dirname(path.dirname(file)) }];
  });
}

import { execFileSync } from 'node:child_process';

export type Scenarios = Readonly<Record<string, () => Promise<void>>>;

/** A directory that disappears with the scenario's mount namespace. */
export const dataDirectory = '/run';

/** Returns the script's output. Throws if it fails. */
export const shell = (script: string): string =>
  execFileSync('sh', ['-ec', script], { encoding: 'utf8', env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' } });

/** Provides kubectl for the tests: the one on the PATH if it is recent enough, otherwise Debian trixie's. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { hasDebianPackages, unpackPackage } from '../debian-package.js';
import type { Progress } from '../../server/process/progress.js';

export type Kubectl =
  | { readonly kind: 'found'; readonly binary: string; readonly version: string }
  | { readonly kind: 'absent'; readonly reason: string };

const run = promisify(execFile);
const oldestMinor = 32;
const suite = 'trixie';

/** Reuses an earlier download in `directory`. */
export async function ensureKubectl(directory: string, progress: Progress): Promise<Kubectl> {
  const onPath = await versionOf('kubectl');
  if (isNewEnough(onPath)) return { kind: 'found', binary: 'kubectl', version: onPath! };
  const fetched = path.join(directory, 'usr', 'bin', 'kubectl');
  const cachedVersion = await versionOf(fetched);
  if (isNewEnough(cachedVersion)) return { kind: 'found', binary: fetched, version: cachedVersion! };
  const reason = onPath ? `kubectl on the PATH is ${onPath}` : 'no kubectl is on the PATH';
  if (!hasDebianPackages())
    return { kind: 'absent', reason: `${reason}, and this is no Debian that could provide one` };
  try {
    await progress.step(`Fetching Debian ${suite}'s kubectl, since ${reason}`, () =>
      unpackPackage(directory, { name: 'kubectl', suite, withDependencies: false }),
    );
  } catch (error) {
    return { kind: 'absent', reason: `${reason}, and Debian's can't be had: ${(error as Error).message}` };
  }
  const version = await versionOf(fetched);
  return isNewEnough(version)
    ? { kind: 'found', binary: fetched, version: version! }
    : { kind: 'absent', reason: `${reason}, and Debian's doesn't run here` };
}

/** Returns a version such as `v1.32.4`, or undefined if the binary does not run. */
async function versionOf(binary: string): Promise<string | undefined> {
  try {
    const { stdout } = await run(binary, ['version', '--client', '-o', 'json']);
    return (JSON.parse(stdout) as { clientVersion: { gitVersion: string } }).clientVersion.gitVersion;
  } catch {
    return undefined;
  }
}

export function isNewEnough(version: string | undefined): boolean {
  const [, major, minor] = /^v(\d+)\.(\d+)/.exec(version ?? '') ?? [];
  return Number(major) > 1 || (Number(major) === 1 && Number(minor) >= oldestMinor);
}

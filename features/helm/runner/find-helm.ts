/** Finds the Helm executable that the HelmChart controller and `troupe helm` run. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { commandLine } from '../../../server/process/command-line.js';

export interface FoundHelm {
  /** Absolute. */
  readonly path: string;
  /** Such as `v4.2.0`. */
  readonly version: string;
}

export type HelmSearch = FoundHelm | { readonly reason: string };

/** Troupe passes flags that Helm 3 lacks, such as `--force-conflicts`. */
const MAJOR_VERSION = 'v4';
/** `helm version` takes 0.1 s, or longer if the 64 MB executable must be read from a slow disk. */
const VERSION_TIMEOUT_MS = 30_000;
/** Where root's download goes. Every user can run it, including the service user of a fleet's hosts. */
const SYSTEM_DIRECTORY = '/usr/local/lib/troupe-helm';
/** Where the offline installer's `troupe-helm` package puts Helm. */
export const PACKAGED_HELM_DIRECTORY = '/usr/lib/troupe-helm';

/** The directory to which the current user downloads Helm. */
export function fetchedHelmDirectory(environment = process.env): string {
  if (environment['TROUPE_HELM_DIR']) return path.resolve(environment['TROUPE_HELM_DIR']);
  if (process.getuid?.() === 0) return SYSTEM_DIRECTORY;
  return path.resolve(environment['XDG_DATA_HOME'] || path.join(homedir(), '.local', 'share'), 'troupe-helm');
}

/**
 * Returns `chosen` (the value of `--helm`) if it is given. Otherwise returns the first Helm 4 among a downloaded copy,
 * the packaged copy and the PATH. Never rejects, prompts or downloads: `reason` is one line with the cause and the fix.
 * Nothing is cached, so a Helm that is installed later is found by the next call.
 */
export async function findHelm(chosen?: string, environment = process.env): Promise<HelmSearch> {
  if (chosen !== undefined) {
    const found = await probeHelm(path.resolve(chosen));
    return 'path' in found ? found : { reason: `cannot use --helm: ${found.reason}` };
  }
  // A relative entry would run whatever the working directory contains.
  const onPath = (environment['PATH'] ?? '').split(path.delimiter).filter((entry) => path.isAbsolute(entry));
  const directories = [fetchedHelmDirectory(environment), SYSTEM_DIRECTORY, PACKAGED_HELM_DIRECTORY, ...onPath];
  let cause = 'Helm is not installed';
  for (const file of new Set(directories.map((directory) => path.join(directory, 'helm')))) {
    if (!existsSync(file)) continue;
    const found = await probeHelm(file);
    if ('path' in found) return found;
    cause = found.reason;
  }
  return { reason: `${cause}: run \`${commandLine('helm', ['--fetch'])}\`, or put Helm 4 on the PATH` };
}

/** Runs `helm version`, without the user's plugins and configuration. Never rejects. */
export function probeHelm(file: string): Promise<HelmSearch> {
  if (!existsSync(file)) return Promise.resolve({ reason: `${file} does not exist` });
  const env = { PATH: process.env['PATH'], HOME: process.env['HOME'], HELM_NO_PLUGINS: '1' };
  return new Promise<HelmSearch>((resolve) => {
    const options = { env, timeout: VERSION_TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
    execFile(file, ['version', '--short'], options, (error, stdout) => {
      const version = /^v\d+\.\d+(\.\d+)?/m.exec(stdout)?.[0];
      if (error) resolve({ reason: `\`${file} version\` failed (${error.signal ?? error.code})` });
      else if (version === undefined) resolve({ reason: `${file} is not Helm` });
      else if (version.startsWith(`${MAJOR_VERSION}.`)) resolve({ path: file, version });
      else resolve({ reason: `${file} is Helm ${version}, but Troupe needs Helm 4` });
    }).stdin?.end();
  }).catch((error: NodeJS.ErrnoException) => ({ reason: `\`${file} version\` failed (${error.code})` }));
}

/**
 * Records how `troupe up` was started, so that the next start keeps its settings, and a backup can include its flags
 * and the files that they name.
 */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import type { SettingFlags } from '../../schemas/fleet/settings.js';
import { tryParseJson } from '../../schemas/meta/try-parse-json.js';
import { LAST_START_FILE } from './machine-directories.js';
import { followMoves } from './moved-paths.js';

export interface KeptConfigFile {
  /** Absolute. */
  readonly file: string;
  /** Where the file's relative paths start. */
  readonly cwd: string;
}

/** `toStartRecord` completes the optional fields, which cli/flags/up/kept-settings.ts describes. */
export interface LastStart {
  readonly cwd: string;
  /** Includes the keys of the configuration file, and the kept flags. */
  readonly args: readonly string[];
  readonly typed?: SettingFlags;
  readonly settings?: SettingFlags;
  readonly pending?: SettingFlags;
  readonly config?: KeptConfigFile | undefined;
}

export function saveLastStart(dataDirectory: string, start: LastStart): void {
  writeFileAtomicSync(path.join(dataDirectory, LAST_START_FILE), `${JSON.stringify(start)}\n`, 0o600);
}

/** Undefined if no start is recorded. Throws a one-line Error if the file is damaged. */
export function readLastStart(dataDirectory: string): LastStart | undefined {
  const file = path.join(dataDirectory, LAST_START_FILE);
  if (!existsSync(file)) return undefined;
  const start = tryParseJson(readFileSync(file, 'utf8')) as LastStart | null | undefined;
  if (typeof start?.cwd !== 'string' || !Array.isArray(start.args))
    throw new Error(`${file}, which has the cluster's settings, is damaged: delete it, and start with all your flags`);
  return followMoves(start, dataDirectory);
}

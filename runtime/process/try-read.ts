/**
 * Reads files that may be missing, such as those of an exited process or another kernel. The reads are synchronous:
 * the files are small or in memory, so a read is cheaper than a handoff to the thread pool.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { tryParseJson } from '../../schemas/meta/try-parse-json.js';

/** Returns an empty string if the file cannot be read. */
export function tryReadText(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/** Returns undefined if the file cannot be read or is not JSON. The content is not validated. */
export const tryReadJson = <T>(file: string): T | undefined => tryParseJson(tryReadText(file)) as T | undefined;

/** Returns the names in a directory, or none if it cannot be read. */
export function tryReadDirectory(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

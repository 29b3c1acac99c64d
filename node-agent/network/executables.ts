/**
 * Runs the system's networking tools. They are looked up in fixed directories, because PATH may lack the sbin
 * directories, and on npm's PATH `nft` is an unrelated JavaScript tool.
 */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';

const DIRECTORIES = ['/usr/sbin', '/sbin', '/usr/local/sbin', '/usr/bin', '/bin'];
const DEADLINE_MS = 20_000;
const OUTPUT_BYTES_MAX = 16 * 1_024 * 1_024;

/** Returns an executable's absolute path, or undefined if it is not installed. */
export const findExecutable = (name: string): string | undefined =>
  DIRECTORIES.map((directory) => path.join(directory, name)).find((file) => existsSync(file));

/**
 * Runs an executable and resolves with its stdout. Pass long `input` as an iterable, which is consumed as the process
 * reads it. Rejects with the process's stderr (in the C locale); `code` is ENOENT if the executable is not installed.
 */
export function runExecutable(
  name: string,
  args: readonly string[],
  input: string | Iterable<string> = '',
): Promise<string> {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, LC_ALL: 'C' };
    const options = { timeout: DEADLINE_MS, maxBuffer: OUTPUT_BYTES_MAX, env };
    const child = execFile(findExecutable(name) ?? name, args, options, (error, stdout, stderr) => {
      if (error) reject(Object.assign(new Error(`${name}: ${stderr.trim() || error.message}`), { code: error.code }));
      else resolve(stdout);
    });
    child.stdin?.on('error', () => {}); // The process exited before reading all input; its exit reports the error.
    const pieces = Readable.from(input).on('error', () => child.kill()); // Partial input must not pass for complete.
    if (child.stdin) pieces.pipe(child.stdin);
  });
}

export const hasTable = async (table: string): Promise<boolean> =>
  (await runExecutable('nft', ['list', 'tables'])).split('\n').includes(`table inet ${table}`);

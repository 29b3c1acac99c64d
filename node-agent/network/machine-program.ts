/** Runs programs of the machine that change its network. They stand where not every shell looks for them, and on the PATH that npm sets `nft` is a tool for JavaScript. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';

const FOLDERS = ['/usr/sbin', '/sbin', '/usr/local/sbin', '/usr/bin', '/bin'];
const DEADLINE_MS = 20_000;
const OUTPUT_BYTES_MAX = 16 * 1_024 * 1_024;

/** Its whole path; undefined where it isn't installed. */
export const programPath = (name: string): string | undefined =>
  FOLDERS.map((folder) => path.join(folder, name)).find((file) => existsSync(file));

/**
 * `input`: in pieces where it is long, each made when the program has read the last one. Answers what it printed. Rejects with its own words, in English; `code` is ENOENT where it
 * isn't installed.
 */
export function runProgram(
  name: string,
  args: readonly string[],
  input: string | Iterable<string> = '',
): Promise<string> {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, LC_ALL: 'C' };
    const options = { timeout: DEADLINE_MS, maxBuffer: OUTPUT_BYTES_MAX, env };
    const child = execFile(programPath(name) ?? name, args, options, (error, stdout, stderr) => {
      if (error) reject(Object.assign(new Error(`${name}: ${stderr.trim() || error.message}`), { code: error.code }));
      else resolve(stdout);
    });
    child.stdin?.on('error', () => {}); // It has ended before it read everything: its exit says why.
    const pieces = Readable.from(input).on('error', () => child.kill()); // It must not take half of it for all.
    if (child.stdin) pieces.pipe(child.stdin);
  });
}

export const hasTable = async (table: string): Promise<boolean> =>
  (await runProgram('nft', ['list', 'tables'])).split('\n').includes(`table inet ${table}`);

/** Runs a program for a support bundle, within the bundle's limits. */
import { spawn } from 'node:child_process';
import path from 'node:path';
import { type Collection, FILE_BYTES_MAX } from './source.js';

const SYSTEM_DIRECTORIES = ['/usr/sbin', '/sbin', '/usr/local/sbin'];
const ERROR_CHARS_MAX = 4_096;

/** npm's directories are left out, because `nft` is also the name of a JavaScript tool. */
const searchPath = (): string =>
  [...(process.env['PATH'] ?? '').split(path.delimiter), ...SYSTEM_DIRECTORIES]
    .filter((directory) => path.isAbsolute(directory) && !directory.endsWith(path.join('node_modules', '.bin')))
    .join(path.delimiter);

/** Resolves with the standard output, whatever the exit code. Rejects with the reason if a failure left none. */
export function runProgram([program, ...args]: readonly string[], { signal, note }: Collection): Promise<string> {
  const env = { ...process.env, PATH: searchPath(), LC_ALL: 'C' };
  const child = spawn(program!, args, { env, signal, killSignal: 'SIGKILL', stdio: ['ignore', 'pipe', 'pipe'] });
  let [output, errorOutput] = ['', ''];
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    errorOutput = (errorOutput + text).slice(0, ERROR_CHARS_MAX);
  });
  return new Promise((resolve, reject) => {
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      if (output.length <= FILE_BYTES_MAX) return;
      note('the end was left out, because the output is too long');
      child.stdout.destroy();
      child.kill('SIGKILL');
      // Half a line could hold half a secret, which would not be recognized.
      resolve(output.slice(0, output.lastIndexOf('\n', FILE_BYTES_MAX / 2) + 1));
    });
    child.on('error', (error: NodeJS.ErrnoException) =>
      reject(error.code === 'ENOENT' ? new Error(`${program} is not installed`) : error),
    );
    child.on('close', (code) => {
      if (code === 0 || output !== '') resolve(output || errorOutput);
      else reject(new Error(errorOutput || `${program} failed with exit code ${code}`));
    });
  });
}

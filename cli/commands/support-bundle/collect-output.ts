/** Runs a program for a support bundle, within the bundle's limits. */
import { awaitProgram } from '../../../runtime/programs/await-program.js';
import { searchedDirectories } from '../../../runtime/programs/find-executable.js';
import { startProgram } from '../../../runtime/programs/start-program.js';
import { type Collection, FILE_BYTES_MAX } from './source.js';

const SYSTEM_DIRECTORIES = ['/usr/sbin', '/sbin', '/usr/local/sbin'];
const ERROR_CHARS_MAX = 4_096;

/** Resolves with the standard output, whatever the exit code. Rejects with the reason if a failure left none. */
export async function collectOutput(
  [program, ...args]: readonly string[],
  { signal, note }: Collection,
): Promise<string> {
  const env = { ...process.env, PATH: searchedDirectories(SYSTEM_DIRECTORIES).join(':'), LC_ALL: 'C' };
  const child = startProgram(program!, args, { env, signal, killSignal: 'SIGKILL', stdio: ['ignore', 'pipe', 'pipe'] });
  const limits = { outputBytesMax: FILE_BYTES_MAX, killSignal: 'SIGKILL' } as const;
  const { code, stdout, stderr, exceeded, error } = await awaitProgram(child, limits);
  if (error) throw error.code === 'ENOENT' ? new Error(`${program} is not installed`) : error;
  const output = stdout.toString();
  if (exceeded) {
    note('the end was left out, because the output is too long');
    // Half a line could hold half a secret, which would not be recognized.
    return output.slice(0, output.lastIndexOf('\n', FILE_BYTES_MAX / 2) + 1);
  }
  const errorOutput = stderr.slice(0, ERROR_CHARS_MAX);
  if (code === 0 || output !== '') return output || errorOutput;
  throw new Error(errorOutput || `${program} failed with exit code ${code}`);
}

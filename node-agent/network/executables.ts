/** Runs the system's networking tools, all with the same limits. */
import { findSystemExecutable } from '../../runtime/programs/find-executable.js';
import { type ProgramError, runProgram } from '../../runtime/programs/run-program.js';

const LIMITS = { deadlineMs: 20_000, outputBytesMax: 16 * 1_024 * 1_024 };

/** Resolves with the tool's stdout. Rejects with its stderr (in the C locale); `code` is ENOENT if it is missing. */
export function runExecutable(
  name: string,
  args: readonly string[],
  input: string | Iterable<string> = '',
): Promise<string> {
  const options = { ...LIMITS, input, env: { ...process.env, LC_ALL: 'C' } };
  return runProgram(findSystemExecutable(name) ?? name, args, options).catch(
    ({ stderr, message, code }: ProgramError) => {
      throw Object.assign(new Error(`${name}: ${stderr.trim() || message}`), { code });
    },
  );
}

export const hasTable = async (table: string): Promise<boolean> =>
  (await runExecutable('nft', ['list', 'tables'])).split('\n').includes(`table inet ${table}`);

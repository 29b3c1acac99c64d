/** Runs a file utility to its end, between the synchronous steps of a restore. */
import { ProgramError, runProgramSync } from '../../../../runtime/programs/run-program.js';

/** Throws ProgramError unless the program exits with 0. */
export function runTool(program: string, args: readonly string[]): void {
  const { status, signal, stderr, error } = runProgramSync(program, args, {});
  if (status === 0) return;
  throw new ProgramError([program, ...args], { code: status, signal, stdout: Buffer.alloc(0), stderr, error });
}

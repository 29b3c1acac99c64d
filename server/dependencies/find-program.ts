/** Finds the programs that Troupe can download, because distributions lack a suitable version. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { findExecutable, pathDirectories } from '../../runtime/programs/find-executable.js';
import { type ProgramError, runProgram } from '../../runtime/programs/run-program.js';

export interface FoundProgram {
  /** Absolute. */
  readonly path: string;
  /** As the program prints it. */
  readonly version: string;
}

export type ProgramSearch = FoundProgram | { readonly reason: string };

export interface Program {
  /** The executable's file name. */
  readonly name: string;
  readonly title: string;
  /** The environment variable that selects the directory of the download. */
  readonly directoryVariable: string;
  /** How to run its command `version`. The pattern's first group is the version. */
  readonly version: { readonly flags: readonly string[]; readonly env?: NodeJS.ProcessEnv; readonly pattern: RegExp };
  /** Describes the versions that `accepts` accepts. */
  readonly needed: string;
  accepts(version: string): boolean;
  /** The command line that downloads it. */
  fetchCommand(): string;
}

/** It takes 0.1 s, or longer if a large executable must be read from a slow disk. */
const VERSION_TIMEOUT_MS = 30_000;

/** Where root's download goes. Every user can run it, including the service user of a fleet's hosts. */
const systemDirectory = ({ name }: Program): string => `/usr/local/lib/troupe-${name}`;
/** Where the offline installer puts the program. */
export const packagedDirectory = ({ name }: Program): string => `/usr/lib/troupe-${name}`;

/** The directory to which the current user downloads the program. */
export function fetchedDirectory(program: Program, environment = process.env): string {
  const chosen = environment[program.directoryVariable];
  if (chosen) return path.resolve(chosen);
  if (process.getuid?.() === 0) return systemDirectory(program);
  return path.resolve(
    environment['XDG_DATA_HOME'] || path.join(homedir(), '.local', 'share'),
    `troupe-${program.name}`,
  );
}

/**
 * Returns the first suitable version among a downloaded copy, the packaged copy and the PATH. Never rejects, prompts or
 * downloads: `reason` is one line with the cause and the fix. Nothing is cached, so the next call finds a new copy.
 */
export async function findProgram(program: Program, environment = process.env): Promise<ProgramSearch> {
  const directories = [
    fetchedDirectory(program, environment),
    systemDirectory(program),
    packagedDirectory(program),
    ...pathDirectories(environment),
  ];
  let cause = `${program.title} is not installed`;
  for (const file of new Set(directories.map((directory) => findExecutable(program.name, [directory])))) {
    if (file === undefined) continue;
    const found = await probeProgram(program, file);
    if ('path' in found) return found;
    cause = found.reason;
  }
  return { reason: `${cause}: run \`${program.fetchCommand()}\`, or put ${program.needed} on the PATH` };
}

/** Never rejects. */
export async function probeProgram(program: Program, file: string): Promise<ProgramSearch> {
  if (!existsSync(file)) return { reason: `${file} does not exist` };
  const env = { PATH: process.env['PATH'], HOME: process.env['HOME'], ...program.version.env };
  const options = { env, deadlineMs: VERSION_TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
  const output = await runProgram(file, ['version', ...program.version.flags], options).catch(
    (error: ProgramError) => error,
  );
  if (typeof output !== 'string') return { reason: `\`${file} version\` failed (${output.signal ?? output.code})` };
  const version = program.version.pattern.exec(output)?.[1];
  if (version === undefined) return { reason: `${file} is not ${program.title}` };
  if (program.accepts(version)) return { path: file, version };
  return { reason: `${file} is ${program.title} ${version}, but Troupe needs ${program.needed}` };
}

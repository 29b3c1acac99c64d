/** A place where stacks run: one tool, with its own Docker Engines and network namespaces. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import type { DockerAddress } from '../../../../node-agent/containers/docker-address.js';
import { deadlineFor } from '../../../harness/deadlines.js';
import type { StackProject } from './stack-case.js';

export interface Platform {
  readonly name: string;
  readonly tool: Tool;
  /** For the user's files. It is removed with the platform. */
  readonly directory: string;
  readonly engines: readonly DockerAddress[];
  /** The command prefix that enters the user's network namespace. */
  readonly entering: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** The addresses at which a port may be published. */
  readonly hosts: readonly string[];
  /** Kills every Troupe process with SIGKILL, and resolves when they run again. */
  readonly crash?: () => Promise<void>;
  stop(): Promise<void>;
}

/** The command lines of Compose or of `troupe stack`. */
export interface Tool {
  /** Compose's own commands follow these words. */
  readonly program: readonly string[];
  /** The label of containers whose value is the project's name. */
  readonly projectLabel: string;
  /** Returns once the services are ready. */
  deploy(project: StackProject, flags: readonly string[]): string[];
  exec(project: StackProject, service: string, command: readonly string[]): string[];
  logs(project: StackProject, service: string): string[];
  /** Also deletes the volumes. */
  remove(project: StackProject): string[];
}

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Passes on nothing of this process's environment but the PATH, since the projects interpolate variables. */
export async function runOn(
  platform: Platform,
  directory: string,
  command: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<CommandResult> {
  const [program, ...args] = [...platform.entering, 'env', `--chdir=${directory}`, ...command];
  const env = { PATH: process.env['PATH'], HOME: platform.directory, ...platform.environment, ...environment };
  const child = spawn(program!, args, { env, stdio: ['ignore', 'pipe', 'pipe'], timeout: deadlineFor(45_000) });
  const [[code], stdout, stderr] = await Promise.all([once(child, 'close'), text(child.stdout), text(child.stderr)]);
  return { code: code ?? -1, stdout, stderr };
}

/** Decides which checks to run, and how. */
import path from 'node:path';
import { isWithin } from '../../../tools/test-runner/test-suites.js';
import { type Check, TEST_RUNNER } from './check.js';
import type { Result } from './results.js';

/** For first downloads and builds, such as Kubernetes' own programs. */
const SETUP_MINUTES = 30;
/** Arguments can make a check as long as the user likes. */
const CUSTOM_DEADLINE_MINUTES = 24 * 60;
/** Any other of Troupe's variables may change what a check tests. */
const NEUTRAL_VARIABLES = ['TROUPE_DEBUG', 'TROUPE_HELM_DIR', 'TROUPE_LOG_LEVEL', 'TROUPE_SLOWNESS'];

export interface Request {
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly short?: boolean;
  /** In minutes. */
  readonly deadline?: number;
}

export interface Plan extends Pick<Result, 'name' | 'form'>, Pick<Check, 'needs' | 'programs'> {
  /** A directory that must exist. */
  readonly input?: string;
  /** The arguments of Node.js. */
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** The program is asked for its help, and so tests nothing. */
  readonly isHelp?: boolean;
  readonly minutes: number;
  readonly deadlineMinutes: number;
}

export function planRun(check: Check, request: Request): Plan {
  const form = (request.short && check.short) || check;
  const args = request.args.length > 0 ? request.args : (form.args ?? []);
  const input = args.length === 0 ? check.input : undefined;
  // An empty variable counts as unset. Otherwise it would replace a number of requests, say, by zero.
  const env = Object.fromEntries(
    Object.entries(request.env).filter(([name, value]) => value || !name.startsWith('TROUPE_')),
  );
  const isCustom =
    request.args.length > 0 ||
    Object.keys(env).some((name) => name.startsWith('TROUPE_') && !NEUTRAL_VARIABLES.includes(name));
  const usualDeadline = (3 * form.minutes + SETUP_MINUTES) * (Number(request.env['TROUPE_SLOWNESS']) || 1);
  const [program, ...fixed] = check.run;
  return {
    name: check.name,
    form: isCustom ? 'custom' : form === check ? 'full' : 'short',
    needs: check.needs,
    programs: check.programs,
    input,
    command: [path.join('build', program.replace(/\.ts$/, '.js')), ...fixed, ...(input ? [input] : args)],
    // A command that names no cluster must not reach the developer's own.
    env: { ...check.env, ...form.env, ...env, KUBECONFIG: '/dev/null' },
    isHelp: args.includes('--help') || args.includes('-h'),
    minutes: form.minutes,
    deadlineMinutes: request.deadline ?? (isCustom ? CUSTOM_DEADLINE_MINUTES : usualDeadline),
  };
}

/** The declared paths, and the check's own tests or directory. */
export function coveredPaths({ run: [program, ...args], covers }: Check): string[] {
  const own = program === TEST_RUNNER ? args.filter((arg) => !arg.startsWith('-')) : [path.dirname(program)];
  return [...covers, ...own];
}

export const coversAny = (check: Check, files: readonly string[]): boolean =>
  coveredPaths(check).some((covered) => files.some((file) => isWithin(file, covered)));

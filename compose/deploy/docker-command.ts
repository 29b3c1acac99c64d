/** Runs the `docker` command, never through a shell. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import type { Service } from '../project.js';

export interface DockerCall {
  readonly args: readonly string[];
  readonly stdin?: string;
  /** Added to this process's variables. */
  readonly environment?: Readonly<Record<string, string>>;
}

export interface LocalImage {
  /** `sha256:…` */
  readonly id: string;
  readonly repoDigests: readonly string[];
  /** Its VOLUME paths. */
  readonly volumes?: readonly string[];
  /** The timing of its HEALTHCHECK, if it has one. */
  readonly healthcheck?: Service['healthcheck'];
}

interface Inspected {
  readonly Id: string;
  readonly RepoDigests?: string[] | null;
  /** Durations are in nanoseconds. */
  readonly Config?: {
    readonly Volumes?: object | null;
    readonly Healthcheck?: Partial<Record<'Interval' | 'Timeout' | 'StartPeriod' | 'Retries', number>>;
  };
}

export interface Docker {
  /** Shows the command's output on stderr. Resolves with whether it succeeded. Throws if it cannot be started. */
  run(call: DockerCall): Promise<boolean>;
  /** Returns the command's output. Throws if it fails. */
  read(args: readonly string[]): Promise<string>;
  /** Returns undefined if the image is missing. Throws if the engine is unavailable. */
  inspect(image: string): Promise<LocalImage | undefined>;
}

export const dockerCommand: Docker = {
  async run({ args, stdin, environment }) {
    const child = spawn('docker', args, { env: { ...process.env, ...environment }, stdio: ['pipe', 2, 2] });
    // The exit code reports why it did not read its input.
    child.stdin!.on('error', () => {}).end(stdin);
    const [code] = await once(child, 'close').catch(explainStartFailure);
    return code === 0;
  },

  async read(args) {
    const { code, output, errors } = await capture(args);
    if (code !== 0) throw new Error(`docker ${args.slice(0, 2).join(' ')} failed: ${errors.trim().split('\n').at(-1)}`);
    return output;
  },

  async inspect(image) {
    const { code, output, errors } = await capture(['image', 'inspect', '--', image]);
    if (code !== 0 && /no such image/i.test(errors)) return undefined;
    if (code !== 0) throw new Error(`docker cannot inspect the image ${image}: ${errors.trim().split('\n').at(-1)}`);
    const [{ Id, RepoDigests, Config }] = JSON.parse(output) as [Inspected];
    const check = Config?.Healthcheck;
    const healthcheck = check && {
      interval: `${check.Interval ?? 0}ns`,
      timeout: `${check.Timeout ?? 0}ns`,
      start_period: `${check.StartPeriod ?? 0}ns`,
      retries: check.Retries,
    };
    return { id: Id, repoDigests: RepoDigests ?? [], volumes: Object.keys(Config?.Volumes ?? {}), healthcheck };
  },
};

async function capture(args: readonly string[]): Promise<{ code: number | null; output: string; errors: string }> {
  const child = spawn('docker', args, { stdio: ['ignore', 'pipe', 'pipe'] });
  const closed = once(child, 'close').catch(explainStartFailure);
  const [[code], output, errors] = await Promise.all([closed, text(child.stdout), text(child.stderr)]);
  return { code, output, errors };
}

function explainStartFailure({ code, message }: NodeJS.ErrnoException): never {
  throw new Error(
    `cannot run docker: ${code === 'ENOENT' ? 'it is not on the PATH; install the Docker CLI' : message}`,
  );
}

/** Runs the `docker` command, never through a shell. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';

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
}

export interface Docker {
  /** Shows the command's output on stderr. Resolves with whether it succeeded. Throws if it cannot be started. */
  run(call: DockerCall): Promise<boolean>;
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

  async inspect(image) {
    const format = '--format={"id":{{json .Id}},"repoDigests":{{json .RepoDigests}}}';
    const child = spawn('docker', ['image', 'inspect', format, '--', image], { stdio: ['ignore', 'pipe', 'pipe'] });
    const closed = once(child, 'close').catch(explainStartFailure);
    const [[code], output, errors] = await Promise.all([closed, text(child.stdout), text(child.stderr)]);
    if (code !== 0 && /no such image/i.test(errors)) return undefined;
    if (code !== 0) throw new Error(`docker cannot inspect the image ${image}: ${errors.trim().split('\n').at(-1)}`);
    const { id, repoDigests } = JSON.parse(output) as { id: string; repoDigests: string[] | null };
    return { id, repoDigests: repoDigests ?? [] };
  },
};

function explainStartFailure({ code, message }: NodeJS.ErrnoException): never {
  throw new Error(
    `cannot run docker: ${code === 'ENOENT' ? 'it is not on the PATH; install the Docker CLI' : message}`,
  );
}

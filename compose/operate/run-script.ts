/** Runs the programs at both ends of a copy. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { PassThrough, type Readable, Writable } from 'node:stream';
import type { ClusterClient } from '../../client/cluster-client.js';
import { type RemoteCommand, runRemoteCommand } from '../../client/remote-command.js';
import { withExecSettings } from '../../schemas/stacks/exec-settings.js';

/** Returns the end of the output, without what went to `streams`. Throws it if the script fails. */
export type RunScript = (
  script: string,
  args: readonly string[],
  streams?: Pick<RemoteCommand, 'stdin' | 'stdout' | 'signal'>,
) => Promise<string>;

const OUTPUT_LENGTH_MAX = 1_000;

class LastOutput extends Writable {
  text = '';

  override _write(bytes: Buffer, _encoding: string, done: () => void): void {
    this.text = (this.text + bytes.toString()).slice(-OUTPUT_LENGTH_MAX);
    done();
  }
}

export const scriptsIn =
  (client: ClusterClient, podPath: string, user?: string): RunScript =>
  async (script, args, streams) => {
    const output = new LastOutput();
    const command = withExecSettings(['sh', '-ec', script, 'sh', ...args], { user });
    const result = await runRemoteCommand(client, podPath, { command, stdout: output, stderr: output, ...streams });
    if (typeof result === 'string') throw new Error(result);
    if (result !== 0) throw new Error(output.text.trim() || `sh exited with code ${result}`);
    return output.text.trim();
  };

/** Passes a local program's output to `consume`. Throws unless both succeed. */
export async function pipeFrom<T>(
  [program, ...args]: readonly string[],
  consume: (output: Readable) => Promise<T>,
): Promise<T> {
  // The variable keeps the tar of macOS from adding `._` files.
  const child = spawn(program!, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, COPYFILE_DISABLE: '1' },
  });
  const errors = child.stderr.pipe(new LastOutput());
  // Node.js discards the output of a process that exits before anything reads it.
  const output = child.stdout.pipe(new PassThrough());
  const closed = once(child, 'close').catch((error: Error) => [error.message]);
  try {
    const result = await consume(output);
    output.removeAllListeners('data').resume();
    const [code] = await closed;
    if (code !== 0) throw new Error(`${program} failed: ${errors.text.trim() || code}`);
    return result;
  } finally {
    child.stdout.destroy();
    child.kill();
  }
}

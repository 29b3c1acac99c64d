/** A Perl script that runs as root, and answers each line of input with a line of output. */
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import type { RootProcess, StartAsRoot } from '../process/root-process.js';
import { perlArguments } from './perl-script.js';
import { startProgram } from './start-program.js';

/** For an agent that is root. Signals to the agent's process group do not reach the process. */
export const startDetached: StartAsRoot = async ([file, ...args]) => {
  const child = startProgram(file!, args, { detached: true, env: { PATH: process.env['PATH'] } });
  await once(child, 'spawn');
  return child;
};

/** Runs a shell script. Rejects if it fails or writes an error. `operation` is a verb phrase for the message. */
export async function runShell(
  start: StartAsRoot,
  operation: string,
  script: string,
  args: readonly string[],
): Promise<void> {
  const { stdout, stderr } = await start(['sh', '-c', `{ ${script} && echo done; } 2>&1 | tail -n 2`, 'sh', ...args]);
  const output = (await Promise.all([text(stderr), text(stdout)])).join('');
  if (output !== 'done\n')
    throw new Error(`failed to ${operation}: ${output.split('\n')[0] || 'the helper process was killed'}`);
}

export class RootScript {
  /** Resolves with the script's error output when it has exited. */
  readonly exited: Promise<string>;
  readonly #lines: AsyncIterator<string, undefined>;

  private constructor(private readonly child: RootProcess) {
    child.stdin.on('error', () => {}); // `request` reports the exit.
    this.exited = text(child.stderr).catch(String);
    this.#lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  }

  static async start(start: StartAsRoot, source: string, args: readonly string[]): Promise<RootScript> {
    return new RootScript(await start(['perl', ...perlArguments(source, args)]));
  }

  /** One request at a time. Rejects if the script exits without an answer. */
  async request(line: string): Promise<string> {
    this.child.stdin.write(`${line}\n`);
    const { value } = await this.#lines.next();
    if (value === undefined) throw new Error((await this.exited).trim() || 'the helper process was killed');
    return value;
  }

  /** Resolves when the script has exited. Idempotent. */
  async kill(): Promise<void> {
    this.child.kill();
    await this.exited;
  }
}

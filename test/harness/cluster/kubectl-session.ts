/** Runs the real kubectl against one cluster. */
import { type ChildProcess, spawn } from 'node:child_process';
import path from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { findKubectl } from '../programs/kubectl.js';
import { BUSY_MACHINE_FACTOR, deadlineFor, slowness, waitForOutput } from '../deadlines.js';

export interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CallOptions {
  readonly input?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  readonly timeoutMs?: number;
}

/** A string is split at spaces; an array is used as it is. */
export type CommandLine = string | readonly string[];

/** Longer than the `--timeout=60s` of most waits, so that kubectl reports its own timeout before it is killed. */
const defaultTimeoutMs = 70_000;
/** A shorter `--timeout` is one that the test expects to expire. */
const expectedTimeoutSecondsMax = 9;
/** kubectl runs thousands of times, each for a fraction of a second. These settings save a quarter of its CPU time. */
const goRuntime = { GOGC: 'off', GOMEMLIMIT: '256MiB', GOMAXPROCS: '1' };

export class KubectlSession {
  constructor(
    readonly kubeconfig: string,
    readonly namespace?: string,
    /** The command prefix for a cluster in another network namespace. */
    readonly entering: readonly string[] = [],
  ) {}

  in(namespace: string): KubectlSession {
    return new KubectlSession(this.kubeconfig, namespace, this.entering);
  }

  /** Runs a command and returns its result, even if it fails. After the deadline it is killed, and the code is null. */
  async run(line: CommandLine, options: CallOptions = {}): Promise<CommandResult> {
    const running = this.start(line, { input: '', ...options });
    const late = setTimeout(() => running.child.kill('SIGKILL'), deadlineFor(options.timeoutMs ?? defaultTimeoutMs));
    const said = await running.ended;
    clearTimeout(late);
    return said;
  }

  /** Returns the standard output. Rejects with kubectl's output if the command fails. */
  async ok(line: CommandLine, options: CallOptions = {}): Promise<string> {
    const said = await this.run(line, options);
    if (said.code === 0) return said.stdout;
    throw new Error(`kubectl ${words(line).join(' ')}: exit code ${said.code}\n${said.stdout}${said.stderr}`);
  }

  /** Returns the error output. Rejects if the command succeeds. */
  async fails(line: CommandLine, options: CallOptions = {}): Promise<string> {
    const said = await this.run(line, options);
    if (said.code !== 0) return said.stderr;
    throw new Error(`kubectl ${words(line).join(' ')} succeeded: ${said.stdout}`);
  }

  /** Returns the object or list, parsed from JSON. */
  // biome-ignore lint/suspicious/noExplicitAny: objects of any kind, which a test looks into
  async get(line: CommandLine): Promise<any> {
    return JSON.parse(await this.ok(['get', ...words(line), '-o', 'json']));
  }

  apply(...objects: readonly object[]): Promise<string> {
    return this.ok('apply -f -', { input: objects.map((object) => JSON.stringify(object)).join('\n') });
  }

  /** Starts a long-running command, such as a watch or a port forward. End it with `stop`. */
  start(line: CommandLine, { env, cwd, input }: CallOptions = {}): RunningCommand {
    const place = this.namespace ? ['-n', this.namespace] : [];
    const all = { ...process.env, ...goRuntime, ...this.environment, ...env };
    const [program, ...args] = [...this.entering, kubectlBinary(), ...place, ...withLongTimeout(words(line))];
    return new RunningCommand(spawn(program!, args, { env: all, cwd }), input);
  }

  /** The variables that point kubectl, or a program that calls it, at this cluster. */
  get environment(): Record<string, string> {
    const cache = path.join(path.dirname(this.kubeconfig), 'kubectl-cache');
    return { KUBECONFIG: this.kubeconfig, KUBECACHEDIR: cache };
  }
}

export class RunningCommand {
  readonly ended: Promise<CommandResult>;
  #stdout = '';
  #stderr = '';
  #gone = false;

  constructor(
    readonly child: ChildProcess,
    input?: string,
  ) {
    // A chunk can end within a character.
    const decoder = new StringDecoder('utf8');
    child.stdout!.on('data', (chunk) => (this.#stdout += decoder.write(chunk)));
    child.stderr!.on('data', (chunk) => (this.#stderr += chunk));
    child.stdin!.on('error', () => undefined); // The command may exit without reading its input.
    if (input !== undefined) child.stdin!.end(input);
    this.ended = new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('close', (code) => {
        this.#gone = true;
        resolve({ code, stdout: this.#stdout, stderr: this.#stderr });
      });
    });
  }

  get stdout(): string {
    return this.#stdout;
  }

  get stderr(): string {
    return this.#stderr;
  }

  /**
   * Waits until stdout or stderr matches. Rejects with the output after the deadline, or if the command exits first.
   */
  async prints(pattern: RegExp, deadlineMs = 30_000): Promise<RegExpExecArray> {
    const find = () => pattern.exec(this.#stdout) ?? pattern.exec(this.#stderr);
    const describe = () => `${pattern} was not printed, but: ${this.#stdout}${this.#stderr}`;
    return waitForOutput(find, { hasEnded: () => this.#gone, describe }, deadlineMs * BUSY_MACHINE_FACTOR);
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<CommandResult> {
    this.child.kill(signal);
    return this.ended;
  }
}

/** Stretches kubectl's own timeout like any other deadline. That of `kubectl wait` defaults to 30 seconds. */
function withLongTimeout(line: readonly string[]): string[] {
  const hasDefault = line[0] === 'wait' && !line.some((word) => word.startsWith('--timeout'));
  const stretch = (seconds: number) =>
    seconds > expectedTimeoutSecondsMax ? deadlineFor(seconds * 1_000) / 1_000 : seconds * slowness;
  return [...line, ...(hasDefault ? ['--timeout=30s'] : [])].map((word) =>
    word.replace(/^--timeout=(\d+)s$/, (_, seconds: string) => `--timeout=${stretch(Number(seconds))}s`),
  );
}

let found: ReturnType<typeof findKubectl> | undefined;

function kubectlBinary(): string {
  found ??= findKubectl();
  if (found.binary === undefined) throw new Error(found.why);
  return found.binary;
}

function words(line: CommandLine): readonly string[] {
  return typeof line === 'string' ? line.split(' ') : line;
}

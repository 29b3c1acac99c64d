/** Runs one restic command, and stops it if its target fails: restic itself would retry for 15 minutes. */
import type { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { type Clock, sleep, type Timer } from '../../../runtime/process/clock.js';
import type { RepositoryAccess } from '../../../schemas/messages/backup-jobs.js';
import { explainFailure, INCOMPLETE, parseLine, ResticError } from './restic-error.js';
import { type StartedProcess, type StartProcess, startChild } from './start-process.js';
import { TargetConnection } from './target-connection.js';

export type Connection = Pick<TargetConnection, 'env' | 'flags' | 'close'>;

export interface ResticOptions {
  readonly executable: string;
  readonly clock: Clock;
  /** Without it, nothing is cached. */
  readonly cacheDirectory?: string | undefined;
  /** A call rejects with the signal's reason once restic has exited. */
  readonly signal?: AbortSignal | undefined;
  /** Gets lines such as `12 of 340 MB`. */
  readonly progress?: ((line: string) => void) | undefined;
  /** Starts the commands that read or write the machine's files. */
  readonly start?: StartProcess | undefined;
  /** For the same commands, the words between the prefix and the executable. */
  readonly wrapper?: readonly string[] | undefined;
  /** Set if the target is reached through another machine. Throws if a directory is not mounted there. */
  readonly connect?: ((access: RepositoryAccess) => Promise<Connection>) | undefined;
  /** That machine then also undoes an interrupted `restic init`. */
  readonly removeUnusedKeys?: ((access: RepositoryAccess) => Promise<void>) | undefined;
}

export interface ResticCommand {
  /** For errors: a verb whose object is the repository. */
  readonly operation: string;
  readonly args: readonly string[];
  /** A command that ends by executing its remaining arguments, without forking. */
  readonly prefix?: readonly string[] | undefined;
  readonly input?: AsyncIterable<Uint8Array | string>;
  /** Gets the standard output, and is not ended. */
  readonly output?: Writable;
  /** Gets each line of the standard output, which is then not returned. An error stops the command. */
  readonly onLine?: (line: string) => void;
  /** A backup succeeds although files were deleted while restic read them. */
  readonly allowsVanishedFiles?: boolean | undefined;
  readonly usesFiles?: boolean;
  readonly isProbe?: boolean;
}

/** A list of 10,000 snapshots fits. */
const OUTPUT_CHARACTERS_MAX = 16 * 1024 * 1024;
const ERROR_CHARACTERS_MAX = 2_000;
const ERROR_LINES_MAX = 40;
/** restic doubles its delay, so a request that is delayed by 25 s has been failing for 30 to 60 s. */
const LONG_RETRY = /retrying after (\d+m\d|(2[5-9]|[3-5]\d)(\.\d+)?s)/;
/** A slow link or dump command is silent too, so silence only starts a probe of the target. */
const SILENCE_MS = 15_000;
const PROBE_TIMEOUT_MS = 40_000;
/** A target that limits its connections refuses a probe while those of other nodes run. */
const PROBE_RETRY_MS = 10_000;
/** The time that a cancelled restic gets to remove its lock. */
const EXIT_GRACE_MS = 5_000;

/** Returns the lines of the output, except for progress. Throws ResticError, or the error of a stream or the signal. */
export async function runRestic(
  access: RepositoryAccess,
  options: ResticOptions,
  command: ResticCommand,
): Promise<string[]> {
  const { executable, cacheDirectory } = options;
  const { start = startChild, wrapper = [] } = command.usesFiles ? options : {};
  options.signal?.throwIfAborted();
  const connection = options.connect ? await options.connect(access) : new TargetConnection(access);
  try {
    const cache = cacheDirectory ? [`--cache-dir=${cacheDirectory}`, '--cleanup-cache'] : ['--no-cache'];
    const words = [...(command.prefix ?? []), ...wrapper, executable, ...connection.flags, ...cache, ...command.args];
    return await new ResticRun(access, options, command, await start(words, connection.env)).finish();
  } finally {
    connection.close();
  }
}

class ResticRun {
  readonly #lines: string[] = [];
  readonly #errors: string[] = [];
  readonly #ended = new AbortController();
  #characters = 0;
  #progress = '';
  /** Undefined until restic reports a file that it cannot read. */
  #lacksOnlyVanished: boolean | undefined;
  #failure: Error | undefined;
  #killer: Timer | undefined;

  constructor(
    private readonly access: RepositoryAccess,
    private readonly options: ResticOptions,
    private readonly command: ResticCommand,
    private readonly child: StartedProcess,
  ) {}

  async finish(): Promise<string[]> {
    const {
      child,
      command: { input, output, onLine = (line: string): void => this.#onOutput(line) },
      options: { signal },
    } = this;
    const stop = (error: Error) => this.#stop(error);
    if (signal?.aborted) stop(signal.reason);
    signal?.addEventListener('abort', () => stop(signal.reason), { signal: this.#ended.signal });
    void this.#send(input ?? []).catch(stop);
    if (!this.access.target.startsWith('/')) void this.#watchTarget().catch(stop);
    const read = output
      ? pipeline(child.stdout, output, { end: false, ...(signal && { signal }) })
      : readLines(child.stdout, OUTPUT_CHARACTERS_MAX, onLine);
    const readErrors = readLines(child.stderr, ERROR_CHARACTERS_MAX, (line) => this.#onError(line));
    const [code] = await Promise.all([child.exited, read.catch(stop), readErrors.catch(stop)]);
    this.#ended.abort();
    this.#killer?.cancel();
    child.stdin.destroy();
    if (this.#failure) throw this.#failure;
    if (code !== 0 && !(code === INCOMPLETE && this.#lacksOnlyVanished)) throw this.#explain(code, this.#errors);
    return this.#lines;
  }

  /** restic stores a snapshot when its input ends, so the input stays open if the source fails. */
  async #send(input: AsyncIterable<Uint8Array | string> | readonly never[]): Promise<void> {
    const { stdin } = this.child;
    for await (const chunk of input) if (await new Promise((resolve) => stdin.write(chunk, resolve))) return;
    if (!this.#failure) stdin.end();
  }

  #onOutput(line: string): void {
    type Counts = Record<'bytes_done' | 'bytes_restored' | 'bytes_skipped' | 'total_bytes', number>;
    const status = parseLine<Counts & { message_type: string }>(line);
    if (status.message_type === 'status') {
      const { bytes_done = 0, bytes_restored = 0, bytes_skipped = 0, total_bytes } = status;
      // A restore's total lacks the files that it skips.
      const total = total_bytes ? ` of ${Math.ceil((total_bytes + bytes_skipped) / 1e6)}` : '';
      this.#progress = `${Math.ceil((bytes_done + bytes_restored + bytes_skipped) / 1e6)}${total} MB`;
      this.options.progress?.(this.#progress);
    } else if ((this.#characters += line.length + 1) < OUTPUT_CHARACTERS_MAX) this.#lines.push(line);
    else this.#stop(this.#explain(1, ["restic's output is too long"]));
  }

  #onError(line: string): void {
    if (this.command.allowsVanishedFiles && line.includes('"message_type":"error"')) {
      const { error } = parseLine<{ error: { message?: string } }>(line);
      const hasVanished = error?.message?.endsWith(': no such file or directory') === true;
      this.#lacksOnlyVanished = hasVanished && this.#lacksOnlyVanished !== false;
      if (hasVanished) return;
    }
    if (this.#errors.push(line) > ERROR_LINES_MAX) this.#errors.splice(ERROR_LINES_MAX / 2, 1);
    if (line.includes('operation successful after')) this.#errors.length = 0;
    if (!line.includes('retrying after')) return;
    const error = this.#explain(1, [line]);
    if (LONG_RETRY.test(line) || ['missing', 'full', 'denied', 'untrusted'].includes(error.reason)) this.#stop(error);
  }

  /** Rejects if restic makes no progress while a second restic cannot reach the target either. */
  async #watchTarget(): Promise<void> {
    const { signal } = this.#ended;
    const { isProbe } = this.command;
    for (;;) {
      const before = this.#progress;
      await sleep(this.options.clock, isProbe ? PROBE_TIMEOUT_MS : SILENCE_MS, signal);
      if (isProbe || (before === this.#progress && !(await this.#isReachable()) && before === this.#progress))
        throw this.#explain(1, [...this.#errors, 'no response']);
    }
  }

  /** A probe that fails before its timeout is repeated once. */
  async #isReachable(): Promise<boolean> {
    const { clock } = this.options;
    const startMs = clock.monotonic();
    if (await this.#probe()) return true;
    if (clock.monotonic() - startMs >= PROBE_TIMEOUT_MS) return false;
    await sleep(clock, PROBE_RETRY_MS, this.#ended.signal);
    return this.#probe();
  }

  #probe(): Promise<boolean> {
    // A missing repository takes one request and no key derivation.
    const absent = { ...this.access, repository: `${this.access.repository}/probe` };
    const command = { operation: this.command.operation, args: ['cat', 'config', '--no-lock'], isProbe: true };
    return runRestic(absent, { ...this.options, signal: this.#ended.signal }, command).then(
      () => true,
      (error: unknown) => !(error instanceof ResticError && error.reason === 'unreachable'),
    );
  }

  #explain(code: number, lines: readonly string[]): ResticError {
    return explainFailure(this.command.operation, this.access, code, lines);
  }

  #stop(error: Error): void {
    if (this.#failure || this.#ended.signal.aborted) return;
    this.#failure = error;
    this.child.kill('SIGINT');
    this.#killer = this.options.clock.after(EXIT_GRACE_MS, () => this.child.kill('SIGKILL'));
  }
}

/** Truncates longer lines. */
async function readLines(stream: Readable, charactersMax: number, onLine: (line: string) => void): Promise<void> {
  let rest = '';
  for await (const chunk of stream.setEncoding('utf8')) {
    const [first, ...others] = (chunk as string).split('\n');
    const lines = [rest + first, ...others].map((line) => line.slice(0, charactersMax));
    rest = lines.pop()!;
    for (const line of lines) onLine(line);
  }
  if (rest) onLine(rest);
}

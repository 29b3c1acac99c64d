/** Runs the user's operator, and starts it again whenever it ends, as a kubelet would. */
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { type Child, startProgram } from '../../../runtime/programs/start-program.js';
import type { Watchdog } from '../../test-cluster/watchdog.js';
import { killGroup } from './kill-group.js';

const LOG_LINES_KEPT = 200;
const LOG_LINES_SHOWN = 10;
const LINE_CHARACTERS_MAX = 16_384;
/** A structured log line has its message near the start, and its error at the end. */
const SHOWN_CHARACTERS = { start: 100, end: 190 };

function shorten(line: string): string {
  const { start, end } = SHOWN_CHARACTERS;
  return line.length > start + end ? `${line.slice(0, start)} … ${line.slice(-end)}` : line;
}

export interface OperatorSettings {
  readonly command: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly watchdog: Watchdog;
  readonly onLine: (line: string) => void;
}

export interface Exit {
  /** Such as `exits with code 2`. */
  readonly text: string;
  readonly isPanic: boolean;
  readonly log: string;
}

export class OperatorProcess {
  /** Set if it has ended by itself, until the next `start`. */
  exit: Exit | undefined;
  /** The first log line of a panic that controller-runtime or client-go has caught. */
  recoveredPanic: string | undefined;
  #child: Child | undefined;
  #log: string[] = [];

  constructor(private readonly settings: OperatorSettings) {}

  /** From a panic's first line, because its stack is long. */
  get lastLines(): string {
    const panic = this.#panicLine;
    const lines = panic >= 0 ? this.#log.slice(panic, panic + LOG_LINES_SHOWN) : this.#log.slice(-LOG_LINES_SHOWN);
    return lines.join('\n');
  }

  /** Throws a one-line Error if the program cannot be run. */
  async start(): Promise<void> {
    const { command, cwd, env, watchdog } = this.settings;
    const [program = '', ...args] = command;
    this.exit = undefined;
    this.#log = [];
    // With its own process group, a wrapper script and its children are killed together.
    const child = startProgram(program, args, { cwd, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
    watchdog.guardCommand(child.pid);
    await once(child, 'spawn').catch(({ code }: NodeJS.ErrnoException) => {
      throw new Error(`failed to run ${program}: ${code === 'ENOENT' ? 'command not found' : code}`);
    });
    this.#child = child;
    for (const stream of [child.stdout, child.stderr]) this.#collect(stream);
    child.once('exit', () => killGroup(child));
    child.once('close', (code, signal) => {
      if (this.#child !== child) return;
      this.#forget();
      const text = signal ? `is ended by ${signal}` : `exits with code ${code}`;
      this.exit = { text, isPanic: this.#panicLine >= 0, log: this.lastLines };
    });
  }

  /** Sends SIGKILL before it first waits. */
  async kill(): Promise<void> {
    const child = this.#child;
    if (!child) return;
    const isRunning = child.exitCode === null && child.signalCode === null;
    killGroup(child);
    this.#forget();
    if (isRunning) await once(child, 'exit');
  }

  get #panicLine(): number {
    return this.#log.findIndex((line) => /^(panic|fatal error): /.test(line));
  }

  #forget(): void {
    this.#child = undefined;
    this.settings.watchdog.guardCommand(undefined);
  }

  #collect(stream: Readable): void {
    let rest = '';
    const add = (line: string): void => {
      if (line === '') return;
      this.#log = [...this.#log.slice(1 - LOG_LINES_KEPT), shorten(line)];
      if (line.includes('Observed a panic')) this.recoveredPanic ??= this.#log.at(-1);
      this.settings.onLine(shorten(line));
    };
    stream.setEncoding('utf8').on('data', (text: string) => {
      const lines = (rest + text).split('\n');
      rest = lines.pop()!.slice(0, LINE_CHARACTERS_MAX);
      for (const line of lines) add(line);
    });
    stream.once('end', () => add(rest));
  }
}

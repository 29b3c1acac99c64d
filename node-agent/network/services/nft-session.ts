/**
 * One `nft -i` that stays while there are changes: one takes it a millisecond, where a new process would first read all that is there. Each line is one transaction. nft says
 * nothing of what went well, so each is followed by a question whose answer shows that it is done.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import { programPath, runProgram } from '../machine-program.js';

const ANSWER_MS = 20_000;
/** An idle machine gets the process's 3 MB back. */
const IDLE_MS = 60_000;
const WORDS_MAX = 2_000;
/** nft remembers each line, for a person's arrow keys: a process that was told so much makes room for a new one. */
const TOLD_MAX = 4_000_000;

interface Waiting {
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

export class NftSession {
  #process: ChildProcess | undefined;
  #output = '';
  #told = 0;
  #waiting: Waiting | undefined;
  #idle: Timer | undefined;

  constructor(
    private readonly table: string,
    private readonly clock: Clock,
    private readonly program = programPath('nft') ?? 'nft',
  ) {}

  /**
   * One at a time. Rejects with nft's words where it refuses, and where the table is gone, which is all that is asked without commands. The next call begins a new process if this
   * one has ended.
   */
  async run(commands: readonly string[]): Promise<void> {
    if (commands.length === 0 && !this.#process) return this.#ask();
    if (commands.length > 0) {
      this.#idle?.cancel();
      this.#idle = this.clock.after(IDLE_MS, () => this.end());
    }
    const process = (this.#process ??= this.#start());
    this.#output = '';
    const answered = new Promise<void>((resolve, reject) => (this.#waiting = { resolve, reject }));
    const timer = this.clock.after(ANSWER_MS, () => this.#fail('nft does not answer'));
    const lines = `${commands.join('; ')}\n${this.#question}\n`;
    this.#told += lines.length;
    process.stdin?.write(lines);
    await answered.finally(() => timer.cancel());
    if (this.#told > TOLD_MAX) this.end();
  }

  /** It ends once it has done what it was told. Repeatable. */
  end(): void {
    this.#idle?.cancel();
    this.#process?.stdin?.end();
    this.#process = undefined;
  }

  async #ask(): Promise<void> {
    await runProgram(this.program, this.#question.split(' '));
  }

  get #question(): string {
    return `list set inet ${this.table} asked`;
  }

  #start(): ChildProcess {
    this.#told = 0;
    // Errors come among the answers, so that their order tells whose they are. With a home it would leave all its lines in the user's .nft.history.
    const started = spawn('/bin/sh', ['-c', 'HOME=/dev/null exec "$0" -i 2>&1', this.program], {
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    const ended = () => {
      if (this.#process === started) this.#fail('nft has ended');
    };
    started.on('error', ended).on('exit', ended);
    started.stdin.on('error', () => {}); // Its exit says so, too.
    started.stdout.on('data', (text: Buffer) => this.#read(text.toString()));
    started.unref();
    return started;
  }

  #read(text: string): void {
    this.#output += text;
    const isLost = this.#output.includes(`${this.#question}\n`); // It only repeats what it refuses.
    const isDone = /\bset asked \{[^}]*\}\s*\}\s*$/.test(this.#output);
    if (isLost && /\^\s*$/.test(this.#output)) this.#settle(new Error(`the table is gone: ${this.#words}`));
    else if (isDone) this.#settle(/\bError: /.test(this.#output) ? new Error(this.#words) : undefined);
  }

  get #words(): string {
    return this.#output.slice(0, WORDS_MAX).split('\ntable inet')[0]!.trim();
  }

  #fail(why: string): void {
    this.#process?.kill();
    this.#process = undefined;
    this.#settle(new Error(`${why}: ${this.#words}`));
  }

  #settle(error: Error | undefined): void {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    if (error) waiting?.reject(error);
    else waiting?.resolve();
  }
}

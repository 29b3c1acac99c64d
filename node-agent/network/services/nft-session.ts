/**
 * Keeps an `nft -i` process running while rules are changing. A change then takes a millisecond, whereas a new process
 * would first read the whole ruleset. Each line is one transaction. nft prints nothing on success, so each line is
 * followed by a query whose output signals completion.
 */
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { type Child, startProgram } from '../../../runtime/programs/start-program.js';
import { runExecutable } from '../executables.js';

const ANSWER_MS = 20_000;
/** An idle session is closed to free the process's 3 MB. */
const IDLE_MS = 60_000;
const ERROR_CHARS_MAX = 2_000;
/** nft keeps every line in its history, so the process is replaced after this many characters. */
const SENT_CHARS_MAX = 4_000_000;

interface Waiting {
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

export class NftSession {
  #process: Child | undefined;
  #output = '';
  #linesSent = 0;
  #waiting: Waiting | undefined;
  #idle: Timer | undefined;

  constructor(
    private readonly table: string,
    private readonly clock: Clock,
    private readonly executable = findSystemExecutable('nft') ?? 'nft',
  ) {}

  /**
   * Runs the commands as one transaction. Calls must not overlap. Rejects with nft's message if a command fails or the
   * table is missing; an empty list only checks for the table. Starts a new process if the previous one has exited.
   */
  async run(commands: readonly string[]): Promise<void> {
    if (commands.length === 0 && !this.#process) return this.#checkTable();
    if (commands.length > 0) {
      this.#idle?.cancel();
      this.#idle = this.clock.after(IDLE_MS, () => this.close());
    }
    const process = (this.#process ??= this.#start());
    this.#output = '';
    const answered = new Promise<void>((resolve, reject) => (this.#waiting = { resolve, reject }));
    const timer = this.clock.after(ANSWER_MS, () => this.#fail('timed out waiting for nft'));
    const lines = `${commands.join('; ')}\n${this.#question}\n`;
    this.#linesSent += lines.length;
    process.stdin?.write(lines);
    await answered.finally(() => timer.cancel());
    if (this.#linesSent > SENT_CHARS_MAX) this.close();
  }

  /** Lets the process exit after it has run its pending commands. Idempotent. */
  close(): void {
    this.#idle?.cancel();
    this.#process?.stdin?.end();
    this.#process = undefined;
  }

  async #checkTable(): Promise<void> {
    await runExecutable(this.executable, this.#question.split(' '));
  }

  get #question(): string {
    return `list set inet ${this.table} asked`;
  }

  #start(): Child {
    this.#linesSent = 0;
    // Merge stderr into stdout, so that the order shows which command an error belongs to. HOME is overridden because
    // nft would write every line to ~/.nft.history.
    const started = startProgram('/bin/sh', ['-c', 'HOME=/dev/null exec "$0" -i 2>&1', this.executable], {
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    const ended = () => {
      if (this.#process === started) this.#fail('the nft process exited');
    };
    started.on('error', ended).on('exit', ended);
    started.stdin.on('error', () => {}); // The exit handler reports the failure.
    started.stdout.on('data', (text: Buffer) => this.#read(text.toString()));
    started.unref();
    return started;
  }

  #read(text: string): void {
    this.#output += text;
    const isLost = this.#output.includes(`${this.#question}\n`); // nft echoes only the commands that fail.
    const isDone = /\bset asked \{[^}]*\}\s*\}\s*$/.test(this.#output);
    if (isLost && /\^\s*$/.test(this.#output))
      this.#settle(new Error(`the nftables table no longer exists: ${this.#errorText}`));
    else if (isDone) this.#settle(/\bError: /.test(this.#output) ? new Error(this.#errorText) : undefined);
  }

  get #errorText(): string {
    return this.#output.slice(0, ERROR_CHARS_MAX).split('\ntable inet')[0]!.trim();
  }

  #fail(reason: string): void {
    this.#process?.kill();
    this.#process = undefined;
    this.#settle(new Error(`${reason}: ${this.#errorText}`));
  }

  #settle(error: Error | undefined): void {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    if (error) waiting?.reject(error);
    else waiting?.resolve();
  }
}

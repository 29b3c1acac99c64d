/**
 * One cluster process (`troupe host`, `gateway` or `node`). It is started as an operator would start it, and can be
 * stopped, killed or frozen.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { troupeEntryPoint } from '../../../../harness/cluster/troupe-process.js';
import { deadlineFor, waitForOutput } from '../../../../harness/deadlines.js';

export type Role = 'host' | 'gateway' | 'node';

/** The current version's entry point. A preloaded module can change the compiler's output, but not the bundle. */
const compiledProgram = fileURLToPath(new URL('../../../../../cli/main.js', import.meta.url));
const readyDeadlineMs = 240_000;
const leaveDeadlineMs = deadlineFor(60_000);
const outputMax = 64 * 1_024;

export interface RoleOptions {
  readonly role: Role;
  readonly name: string;
  readonly folder: string;
  readonly args: readonly string[];
  /** A module for Node.js to preload, used to remove fencing. */
  readonly hook?: string;
  /** Another version's entry point. Defaults to the current version's. */
  readonly program?: string | undefined;
}

/** Tracked so that an interrupted test leaves no process behind. */
const processes = new Set<RoleProcess>();

export class RoleProcess {
  #child: ChildProcess | undefined;
  #ended: Promise<void> = Promise.resolve();
  #output = '';
  /** Whether the process was started and has not been killed or stopped since. */
  isMeantToRun = false;
  /** The entry point for the next start. */
  program: string;

  constructor(readonly options: RoleOptions) {
    this.program = options.program ?? (options.hook ? compiledProgram : troupeEntryPoint);
    mkdirSync(options.folder, { recursive: true });
    if (processes.size === 0)
      process.prependOnceListener('exit', () => processes.forEach((each) => each.#child?.kill('SIGKILL')));
    processes.add(this);
  }

  get name(): string {
    return this.options.name;
  }

  get output(): string {
    return this.#output;
  }

  /** Whether the process exited unexpectedly. */
  get hasCrashed(): boolean {
    const child = this.#child;
    return this.isMeantToRun && child !== undefined && (child.exitCode !== null || child.signalCode !== null);
  }

  start(): void {
    const { role, name, folder, args, hook } = this.options;
    const loaded = hook ? ['--import', hook] : [];
    this.#output = '';
    const line = [...loaded, this.program, role, '--name', name, '--data', folder, ...args];
    const child = spawn(process.execPath, line, { stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [child.stdout!, child.stderr!])
      stream.on('data', (bytes: Buffer) => (this.#output = (this.#output + bytes.toString()).slice(-outputMax)));
    this.#child = child;
    this.isMeantToRun = true;
    this.#ended = new Promise((resolve) => child.once('close', () => resolve()));
  }

  /** Resolves once the process prints its ready line. */
  async ready(): Promise<void> {
    await this.#waitUntilPrinted(' ready after ', 'become ready');
  }

  async #waitUntilPrinted(text: string, deed: string): Promise<void> {
    const describe = (): string => `${this.name} did not ${deed}: ${this.#output}`;
    await waitForOutput(
      () => this.#output.includes(text),
      { hasEnded: () => this.hasCrashed, describe },
      readyDeadlineMs,
    );
  }

  async kill(): Promise<void> {
    this.isMeantToRun = false;
    this.#child?.kill('SIGKILL');
    await this.#ended;
  }

  /** Sends SIGTERM and waits for the process to exit. */
  async leave(): Promise<void> {
    this.isMeantToRun = false;
    this.#child?.kill('SIGTERM');
    const hasTimedOut = await Promise.race([
      this.#ended.then(() => false),
      pause(leaveDeadlineMs, true, { ref: false }),
    ]);
    if (hasTimedOut) throw new Error(`${this.name} did not leave within ${leaveDeadlineMs / 1_000} s: ${this.#output}`);
  }

  /** Sends a signal, and waits until the process prints `reply`. */
  async signal(signal: NodeJS.Signals, reply: string): Promise<void> {
    this.#child?.kill(signal);
    await this.#waitUntilPrinted(reply, `answer ${signal}`);
  }

  freeze(): void {
    this.#child?.kill('SIGSTOP');
  }

  thaw(): void {
    this.#child?.kill('SIGCONT');
  }

  /** Returns the process's log lines, across restarts. */
  logLines(): LogLine[] {
    try {
      const text = readFileSync(path.join(this.options.folder, `${this.options.role}.log`), 'utf8');
      return text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as LogLine]));
    } catch {
      return []; // Nothing was logged yet, or the last line is truncated.
    }
  }
}

/** A log line in pino's format. */
export interface LogLine {
  readonly level: number;
  readonly time: number;
  readonly msg: string;
  readonly [field: string]: unknown;
}

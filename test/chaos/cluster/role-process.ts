/** One process of the cluster (`troupe host`, `gateway` or `node`), started as operators do, and ended in every way that a process can end. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { deadlineFor } from '../../harness/deadlines.js';

export type Role = 'host' | 'gateway' | 'node';

/** Today's. */
const ownProgram = fileURLToPath(new URL('../../../cli/main.js', import.meta.url));
const readyDeadlineMs = deadlineFor(60_000);
const leaveDeadlineMs = deadlineFor(60_000);
const outputMax = 64 * 1_024;

export interface RoleOptions {
  readonly role: Role;
  readonly name: string;
  readonly folder: string;
  readonly args: readonly string[];
  /** A module that node loads first: how the fence is taken out. */
  readonly hook?: string;
  /** Another version's; today's where it is absent. */
  readonly program?: string | undefined;
}

/** A test that was ended leaves nothing behind. */
const processes = new Set<RoleProcess>();

export class RoleProcess {
  #child: ChildProcess | undefined;
  #ended: Promise<void> = Promise.resolve();
  #output = '';
  /** It was started and neither killed nor stopped since. */
  isMeantToRun = false;
  /** What its next start runs. */
  program: string;

  constructor(readonly options: RoleOptions) {
    this.program = options.program ?? ownProgram;
    mkdirSync(options.folder, { recursive: true });
    if (processes.size === 0) process.once('exit', () => processes.forEach((each) => each.#child?.kill('SIGKILL')));
    processes.add(this);
  }

  get name(): string {
    return this.options.name;
  }

  get output(): string {
    return this.#output;
  }

  /** It was meant to run and has ended by itself. */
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

  /** Resolves once it has said so. */
  async ready(): Promise<void> {
    for (const end = Date.now() + readyDeadlineMs; !/ ready after /.test(this.#output); await pause(20))
      if (this.hasCrashed || Date.now() > end) throw new Error(`${this.name} did not become ready: ${this.#output}`);
  }

  async kill(): Promise<void> {
    this.isMeantToRun = false;
    this.#child?.kill('SIGKILL');
    await this.#ended;
  }

  /** SIGTERM, and until it has left. */
  async leave(): Promise<void> {
    this.isMeantToRun = false;
    this.#child?.kill('SIGTERM');
    const isExceeded = await Promise.race([
      this.#ended.then(() => false),
      pause(leaveDeadlineMs, true, { ref: false }),
    ]);
    if (isExceeded) throw new Error(`${this.name} did not leave within ${leaveDeadlineMs / 1_000} s: ${this.#output}`);
  }

  freeze(): void {
    this.#child?.kill('SIGSTOP');
  }

  thaw(): void {
    this.#child?.kill('SIGCONT');
  }

  /** The lines that it logged, over all its lives. */
  logLines(): LogLine[] {
    try {
      const text = readFileSync(path.join(this.options.folder, `${this.options.role}.log`), 'utf8');
      return text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as LogLine]));
    } catch {
      return []; // Nothing was logged yet, or it ended within a line.
    }
  }
}

/** As pino writes them. */
export interface LogLine {
  readonly level: number;
  readonly time: number;
  readonly msg: string;
  readonly [field: string]: unknown;
}

/**
 * Supervises this machine's processes: starts them in order, restarts them when they exit, and stops them in reverse
 * order.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import { BackOff } from '../../schemas/back-off.js';

export interface Program {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  /** The user to run as. Defaults to root. */
  readonly user?: string;
  readonly stopSignal?: NodeJS.Signals;
  /** File contents by name, written to the process's directory. */
  readonly files: Readonly<Record<string, string>>;
  /** How to make the running process reload changed files. Without it, the process is restarted. */
  readonly reload?: readonly string[] | 'SIGHUP';
}

export interface RunningProgram {
  /** Resolves with the exit code or signal. */
  readonly ended: Promise<string>;
  kill(signal: NodeJS.Signals): void;
  /** Rejects with one line. */
  reload(program: Program): Promise<void>;
}

export interface Launcher {
  /** Writes the process's files, then starts it. */
  start(program: Program): RunningProgram;
  writeFiles(program: Program): void;
}

const firstPauseMs = 500;
const pauseMaxMs = 15_000;
/** The restart backoff is reset for a process that ran at least this long. */
const wellMs = 60_000;
const stopDeadlineMs = 35_000;

interface Ports {
  readonly launcher: Launcher;
  readonly clock: Clock;
  readonly say: (line: string) => void;
}

export class Supervisor {
  readonly #kept = new Map<string, KeptProgram>();

  constructor(private readonly ports: Ports) {}

  /** Makes these the only running processes. Resolves when the changed ones have been reloaded or restarted. */
  async run(programs: readonly Program[]): Promise<void> {
    const names = new Set(programs.map(({ name }) => name));
    for (const [name, kept] of [...this.#kept].reverse()) {
      if (names.has(name)) continue;
      this.#kept.delete(name);
      await kept.stop();
    }
    for (const program of programs) {
      const kept = this.#kept.get(program.name);
      if (kept) await kept.change(program);
      else this.#kept.set(program.name, new KeptProgram(program, this.ports));
    }
  }

  /** Does nothing if no process has that name. */
  async restart(name: string): Promise<void> {
    await this.#kept.get(name)?.restart();
  }

  stop(): Promise<void> {
    return this.run([]);
  }
}

class KeptProgram {
  #running: RunningProgram | undefined;
  readonly #backOff = new BackOff(firstPauseMs, pauseMaxMs);
  #again: Timer | undefined;

  constructor(
    private program: Program,
    private readonly ports: Ports,
  ) {
    this.#start();
  }

  async change(program: Program): Promise<void> {
    const before = this.program;
    this.program = program;
    if (isSame(before, program)) return;
    const { launcher, say } = this.ports;
    if (this.#running && program.reload && isSame({ ...before, files: program.files }, program)) {
      launcher.writeFiles(program);
      return this.#running.reload(program).catch((error: Error) => say(`${program.name}: ${error.message}`));
    }
    await this.restart();
  }

  async restart(): Promise<void> {
    await this.stop();
    this.#start();
  }

  async stop(): Promise<void> {
    this.#again?.cancel();
    const running = this.#running;
    this.#running = undefined;
    if (!running) return;
    running.kill(this.program.stopSignal ?? 'SIGTERM');
    const late = this.ports.clock.after(stopDeadlineMs, () => running.kill('SIGKILL'));
    await running.ended;
    late.cancel();
  }

  #start(): void {
    const { launcher, clock, say } = this.ports;
    const running = launcher.start(this.program);
    const startedMs = clock.monotonic();
    this.#running = running;
    void running.ended.then((how) => {
      if (this.#running !== running) return; // It was stopped deliberately.
      this.#running = undefined;
      if (clock.monotonic() - startedMs >= wellMs) this.#backOff.reset();
      const delayMs = this.#backOff.next();
      say(`${this.program.name} exited (${how}); restarting in ${delayMs / 1000} s`);
      this.#again = clock.after(delayMs, () => this.#start());
    });
  }
}

const isSame = (one: Program, other: Program): boolean => JSON.stringify(one) === JSON.stringify(other);

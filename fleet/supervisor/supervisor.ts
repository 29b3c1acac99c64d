/**
 * Supervises this machine's processes: starts them in order, restarts them when they exit, and stops them in reverse
 * order.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import { BackOff } from '../../schemas/back-off.js';

export interface ProcessSpec {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  /** Added to the supervisor's environment. */
  readonly environment?: Readonly<Record<string, string>>;
  /** The user to run as. Defaults to root. */
  readonly user?: string;
  /** Its `oom_score_adj`. Defaults to the supervisor's. */
  readonly oomScore?: number;
  readonly stopSignal?: NodeJS.Signals;
  /** The virtual IP on which the process serves. New connections to it wait while the process shuts down. */
  readonly virtualIp?: { readonly address: string; readonly port: number };
  /** Processes of one group are stopped together when they are no longer wanted. */
  readonly group?: string;
  /** File contents by name, written to the process's directory. */
  readonly files: Readonly<Record<string, string>>;
  /** How to make the running process reload changed files. Without it, the process is restarted. */
  readonly reload?: readonly string[] | 'SIGHUP';
  /** Further arguments and files whose change restarts nothing, because the process follows the files by itself. */
  readonly followed?: Pick<ProcessSpec, 'args' | 'files'>;
}

export interface RunningProcess {
  /** Absent unless it is a child of this process. */
  readonly pid?: number | undefined;
  /** Resolves with the exit code or signal. */
  readonly exited: Promise<string>;
  kill(signal: NodeJS.Signals): void;
  /** Prepares a graceful stop, and resolves with the function to call after the exit. Neither rejects. */
  readonly prepareStop?: (() => Promise<() => Promise<void>>) | undefined;
  /** Rejects with one line. */
  reload(spec: ProcessSpec): Promise<void>;
}

export interface Launcher {
  /** Writes the process's files, then starts it. */
  start(spec: ProcessSpec): RunningProcess;
  writeFiles(spec: ProcessSpec): void;
}

const firstPauseMs = 500;
const pauseMaxMs = 15_000;
/** The restart backoff is reset for a process that ran at least this long. */
const stableRunMs = 60_000;
export const STOP_DEADLINE_MS = 35_000;

interface Ports {
  readonly launcher: Launcher;
  readonly clock: Clock;
  readonly print: (line: string) => void;
  /** Called when a process has exited by itself, before it is restarted. */
  readonly onCrash?: (() => void) | undefined;
}

/** What a machine needs to control its processes. */
export type ProcessControl = Pick<Supervisor, keyof Supervisor>;

export class Supervisor {
  readonly #processes = new Map<string, SupervisedProcess>();

  constructor(private readonly ports: Ports) {}

  /** Makes these the only running processes. Resolves when the changed ones have been reloaded or restarted. */
  async run(specs: readonly ProcessSpec[]): Promise<void> {
    const names = new Set(specs.map(({ name }) => name));
    const unwanted = [...this.#processes].filter(([name]) => !names.has(name)).toReversed();
    for (const group of Map.groupBy(unwanted, ([name, { spec }]) => spec.group ?? name).values()) {
      for (const [name] of group) this.#processes.delete(name);
      await Promise.all(group.map(([, supervised]) => supervised.stop()));
    }
    for (const spec of specs) {
      const supervised = this.#processes.get(spec.name);
      if (supervised) await supervised.change(spec);
      else this.#processes.set(spec.name, new SupervisedProcess(spec, this.ports));
    }
  }

  /** Does nothing if no process has that name. */
  async restart(name: string): Promise<void> {
    await this.#processes.get(name)?.restart();
  }

  /** Kills a process that does not respond. It is restarted as after a crash. */
  kill(name: string): void {
    this.#processes.get(name)?.kill();
  }

  /** Kills a process, and leaves it stopped until the next `run`. */
  async halt(name: string): Promise<void> {
    await this.#processes.get(name)?.halt();
  }

  /** How often the process has exited by itself. */
  exitsOf(name: string): number {
    return this.#processes.get(name)?.exits ?? 0;
  }

  stop(): Promise<void> {
    return this.run([]);
  }
}

class SupervisedProcess {
  exits = 0;
  #isHalted = false;
  #running: RunningProcess | undefined;
  readonly #backOff = new BackOff(firstPauseMs, pauseMaxMs);
  #restartTimer: Timer | undefined;

  constructor(
    public spec: ProcessSpec,
    private readonly ports: Ports,
  ) {
    this.#start();
  }

  async change(spec: ProcessSpec): Promise<void> {
    const before = this.spec;
    this.spec = spec;
    if (this.#isHalted) return this.#start();
    if (isSame(before, spec)) return;
    const { launcher, print } = this.ports;
    if (isSame({ ...before, followed: undefined }, { ...spec, followed: undefined }) && this.#updateFiles()) return;
    if (this.#running && spec.reload && isSame({ ...before, files: spec.files }, spec)) {
      launcher.writeFiles(spec);
      return this.#running.reload(spec).catch((error: Error) => print(`${spec.name}: ${error.message}`));
    }
    await this.restart();
  }

  /** Returns false on a full disk. Each start writes the files again. */
  #updateFiles(): boolean {
    try {
      this.ports.launcher.writeFiles(this.spec);
      return true;
    } catch {
      return false;
    }
  }

  async restart(): Promise<void> {
    await this.stop();
    this.#start();
  }

  kill(): void {
    this.#running?.kill('SIGKILL');
  }

  async halt(): Promise<void> {
    this.#isHalted = true;
    this.#backOff.reset();
    await this.stop('SIGKILL');
  }

  async stop(signal = this.spec.stopSignal ?? 'SIGTERM'): Promise<void> {
    this.#restartTimer?.cancel();
    const running = this.#running;
    this.#running = undefined;
    if (!running) return;
    const finishStop = running.prepareStop && (await running.prepareStop());
    running.kill(signal);
    const killTimer = this.ports.clock.after(STOP_DEADLINE_MS, () => running.kill('SIGKILL'));
    await running.exited;
    killTimer.cancel();
    await finishStop?.();
  }

  #start(): void {
    const { launcher, clock, print } = this.ports;
    const running = launcher.start(this.spec);
    const startedMs = clock.monotonic();
    this.#running = running;
    this.#isHalted = false;
    void running.exited.then((exit) => {
      if (this.#running !== running) return; // It was stopped deliberately.
      this.#running = undefined;
      this.exits++;
      if (clock.monotonic() - startedMs >= stableRunMs) this.#backOff.reset();
      const delayMs = this.#backOff.next();
      print(`${this.spec.name} exited (${exit}); restarting in ${delayMs / 1000} s`);
      this.ports.onCrash?.();
      this.#restartTimer = clock.after(delayMs, () => this.#start());
    });
  }
}

const isSame = (spec: ProcessSpec, other: ProcessSpec): boolean => JSON.stringify(spec) === JSON.stringify(other);

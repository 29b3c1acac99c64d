/** Runs the parts of a distributed cluster, restarts them when they exit, and tracks their states. */
import { Pending, type Wait, waitFor } from '../../client/wait-for.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { PartReport } from '../../schemas/messages/supervisor.js';
import type { Progress } from '../../server/process/progress.js';
import { STARTING } from '../state/process-status.js';
import { type RunningProcess, Supervisor } from '../supervisor/supervisor.js';
import type { PartSpec } from './part-specs.js';
import type { PartStarter } from './part-starter.js';

export interface PartsDependencies {
  readonly starter: Pick<PartStarter, 'start' | 'writeFiles'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly progress: Pick<Progress, 'print'>;
  readonly onChange: () => void;
}

type State = PartReport['state'];

interface Part {
  spec: PartSpec;
  state: State;
  starts: number;
  /** Until then, `untilRunning` reports its failures. */
  hasRun: boolean;
  /** Exits since it was last ready. */
  failures: number;
  /** Explains a failure or a wait. */
  lastLine: string;
  /** A fault keeps it stopped. */
  isHeld: boolean;
}

/** A node's first attempt may come before NATS has loaded its key. */
const FAILURES_MAX = 3;
const READY_MS_MAX = 300_000;
const POLL_MS = 50;
const REPORT_EVERY_MS = 10_000;
/** The lines of Troupe's processes that only the log gets. */
const ROUTINE_LINE = /^$|^ |^starting|^Waiting: |^SIG|ready after|^The data path test passed/;
const WAITING = 'Waiting: ';
const ERROR_PREFIX = /^troupe: /;

export class Parts {
  readonly #supervisor: Supervisor;
  #parts = new Map<string, Part>();
  /** The supervisor takes one change at a time. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(private readonly deps: PartsDependencies) {
    const { starter, clock } = deps;
    this.#supervisor = new Supervisor({
      launcher: {
        start: ({ name }) => this.#start(this.#parts.get(name)!),
        writeFiles: (spec) => starter.writeFiles(spec as PartSpec),
      },
      clock,
      print: (line) => this.#reportExit(line),
    });
  }

  get reports(): PartReport[] {
    return [...this.#parts.values()].map(
      ({ spec: { kind, name, site }, state, starts, failures, lastLine, isHeld }) => ({
        kind,
        name,
        state,
        restarts: Math.max(0, starts - 1),
        error: failures > 1 && !isHeld ? lastLine : undefined,
        site,
      }),
    );
  }

  /** Makes these the only parts. Resolves when the others have stopped. */
  run(specs: readonly PartSpec[]): Promise<void> {
    return this.#change(() => {
      const fresh = { state: 'starting', starts: 0, hasRun: false, failures: 0, lastLine: '', isHeld: false } as const;
      const partOf = (spec: PartSpec): Part => Object.assign(this.#parts.get(spec.name) ?? { ...fresh }, { spec });
      this.#parts = new Map(specs.map((spec) => [spec.name, partOf(spec)]));
    });
  }

  /** Kills a part, and keeps it stopped until `release`. */
  hold(name: string, state: State): Promise<void> {
    return this.#change(async () => {
      const part = this.#parts.get(name);
      if (part) Object.assign(part, { isHeld: true, state });
      await this.#supervisor.halt(name);
    });
  }

  release(name: string): Promise<void> {
    return this.#change(() => {
      const part = this.#parts.get(name);
      if (part) part.isHeld = false;
    });
  }

  /** Throws a one-line Error if one of the parts keeps failing, or is not ready in time. */
  async untilRunning(names: readonly string[]): Promise<void> {
    const { clock, progress } = this.deps;
    const listWaiting = () =>
      names.flatMap((name) => this.#parts.get(name) ?? []).filter(({ state }) => state !== 'running');
    const wait: Wait = {
      deadlineMs: READY_MS_MAX,
      intervalMs: POLL_MS,
      clock,
      quietMs: REPORT_EVERY_MS,
      onProgress: (reason) => progress.print(`  waiting for ${reason}`),
      timeoutMessage: () => describeFailedStart(listWaiting()[0]!),
    };
    await waitFor(wait, () => {
      const waiting = listWaiting();
      if (waiting.length === 0) return undefined;
      const failed = waiting.find(({ failures }) => failures >= FAILURES_MAX);
      if (failed) throw new Error(describeFailedStart(failed));
      const { lastLine } = waiting[0]!;
      const cause = lastLine.startsWith(WAITING) ? ` (${lastLine.slice(WAITING.length)})` : '';
      return new Pending(`${waiting.map(({ spec }) => spec.name).join(', ')}${cause}`);
    });
  }

  #change(edit: () => Promise<void> | void): Promise<void> {
    const changing = this.#last.then(async () => {
      await edit();
      const running = [...this.#parts.values()].filter(({ isHeld }) => !isHeld);
      await this.#supervisor.run(running.map(({ spec }) => spec));
      this.deps.onChange();
    });
    this.#last = changing.catch(() => {});
    return changing;
  }

  #start(part: Part): RunningProcess {
    const start = ++part.starts;
    let isOver = false;
    const setState = (state: State): void => {
      if (isOver || part.starts !== start || part.isHeld || part.state === state) return;
      part.state = state;
      this.deps.onChange();
    };
    setState(start === 1 ? 'starting' : 'restarting');
    const running = this.deps.starter.start(part.spec, {
      onLine: (line) => this.#note(part, line),
      onReady() {
        part.hasRun = true;
        part.failures = 0;
        setState('running');
      },
    });
    void running.exited.then((cause) => {
      part.failures++;
      if (running.pid === undefined) part.lastLine = cause;
      setState('restarting');
      isOver = true;
    });
    return running;
  }

  #note(part: Part, line: string): void {
    const { kind, name } = part.spec;
    this.deps.logger.info({ part: name }, line);
    const text = line.replace(ERROR_PREFIX, '');
    const isRepeated = text === part.lastLine;
    if (/^\S/.test(line) && line !== STARTING) part.lastLine = text;
    const isServer = kind === 'nats' || kind === 'redis';
    const isFailedStart = text !== line && !part.hasRun;
    if (!isServer && !isRepeated && !isFailedStart && !ROUTINE_LINE.test(line))
      this.deps.progress.print(`${name}: ${text}`);
  }

  /** The supervisor's lines begin with the part's name. */
  #reportExit(line: string): void {
    this.deps.logger.warn({}, line);
    if (this.#parts.get(line.split(/[ :]/, 1)[0]!)?.hasRun) this.deps.progress.print(line);
  }
}

const describeFailedStart = ({ spec, lastLine }: Part): string =>
  `${spec.name} did not start: ${lastLine || 'it reported nothing'}`;

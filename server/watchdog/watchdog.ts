/** Attributes stalls and crashes of the main thread to the work in hand, records them, and restarts the process. */
import { writeSync } from 'node:fs';
import type { Worker } from 'node:worker_threads';
import { Containment } from '../../runtime/containment/containment.js';
import type { Incident } from '../../runtime/containment/incidents.js';
import { HUNG_FACTOR, Stall } from '../../runtime/containment/stall.js';
import type { Work } from '../../runtime/containment/work.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { durationText } from '../process/durations.js';
import { AsyncWorkTracker } from './async-work-tracker.js';
import type { IncidentFile } from './incident-file.js';
import { restartProcess } from '../process/restart-process.js';
import { checkOptimizerLoad } from '../process/v8-optimizer.js';
import { printableText } from '../../schemas/text/printable.js';
import { splitKey } from '../../schemas/meta/object.js';

export interface WatchdogWorkerData {
  readonly heartbeats: Int32Array;
  readonly periodMs: number;
  /** Takes a sample when the main thread evaluates it. */
  readonly expression: string;
}

export interface WatchdogOptions {
  /** The name of the process. */
  readonly name: string;
  readonly limitMs: number;
  /** Ends the thread, which takes 10 MB, while there is no request and no work for a namespace. */
  readonly sleepsWhenIdle: boolean;
  /** A new cluster has only Troupe's own objects, so the thread starts with the first request. */
  readonly isNew: boolean;
  /** The process exits after a crash, so that its supervisor restarts it with a backoff. */
  readonly ignoresCrashes?: boolean;
  readonly file: IncidentFile;
  readonly clock: Clock;
  readonly logger: Logger;
}

const PERIOD_MS = 200;
const IDLE_HEARTBEATS = 60_000 / PERIOD_MS;
const SAMPLE_FUNCTION = 'troupeWatchdogSample';
const STACK_FRAMES = 25;

/** What a cluster does for its nodes and itself never pauses. */
function isRoutine({ key, objectKey = key, group }: Work): boolean {
  const { namespace } = splitKey(objectKey);
  // The allocators' keys begin with a type, which has a dot.
  return group === undefined && (!namespace || namespace === 'kube-node-lease' || namespace.includes('.'));
}

export class Watchdog {
  readonly containment: Containment;
  readonly #tracker = new AsyncWorkTracker((work) => this.#wakeFor(work));
  readonly #heartbeats = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  #thread: Worker | undefined;
  #timer: Timer | undefined;
  #idleHeartbeats = 0;
  #isUnused: boolean;
  #stall: Stall | undefined;
  #suspect: Work | undefined;

  constructor(private readonly options: WatchdogOptions) {
    this.containment = new Containment(this.#tracker, options.clock);
    this.#isUnused = options.isNew;
  }

  start(): void {
    Object.assign(globalThis, { [SAMPLE_FUNCTION]: () => this.#sample() });
    if (!this.options.ignoresCrashes) process.on('uncaughtExceptionMonitor', this.#handleCrash);
    if (!this.#isUnused) this.#startThread();
    this.#beat();
  }

  stop(): void {
    process.off('uncaughtExceptionMonitor', this.#handleCrash);
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#stopThread();
    this.#setSuspect(undefined);
  }

  #wakeFor(work: Work): void {
    if (this.#idleHeartbeats === 0 || isRoutine(work) || (this.#isUnused && work.group === undefined)) return;
    this.#isUnused = false;
    this.#idleHeartbeats = 0;
    if (this.#timer && !this.#thread) this.#startThread();
  }

  /** The thread starts even if the main thread stalls right after this call. */
  #startThread(): void {
    const workerData: WatchdogWorkerData = {
      heartbeats: this.#heartbeats,
      periodMs: PERIOD_MS,
      expression: `${SAMPLE_FUNCTION}()`,
    };
    const entry = new URL('./watchdog-worker.js', import.meta.url);
    const thread = new (process.getBuiltinModule('node:worker_threads').Worker)(entry, { workerData, execArgv: [] });
    thread.on('error', ({ message }: Error) => this.options.logger.error({ error: message }, 'the watchdog failed'));
    thread.unref();
    this.#thread = thread;
  }

  #stopThread(): void {
    void this.#thread?.terminate();
    this.#thread = undefined;
  }

  #beat(): void {
    Atomics.store(this.#heartbeats, 0, ++this.#tracker.heartbeats);
    this.#stall = undefined;
    this.#setSuspect(undefined);
    if (this.options.sleepsWhenIdle && ++this.#idleHeartbeats === IDLE_HEARTBEATS) this.#stopThread();
    this.#timer = this.options.clock.after(PERIOD_MS, () => this.#beat());
  }

  /** Runs between two instructions of the stalled code, so all that it does is synchronous. */
  #sample(): void {
    checkOptimizerLoad(); // Otherwise, legitimate work could reach the limit because it runs unoptimized.
    const { limitMs } = this.options;
    const work = this.#tracker.current;
    const heap = process.getBuiltinModule('node:v8').getHeapStatistics();
    const judgement = (this.#stall ??= new Stall(limitMs)).judge({
      work,
      cpuMs: process.threadCpuUsage().user / 1_000,
      heapBytes: heap.used_heap_size,
      heapLimitBytes: heap.heap_size_limit,
    });
    if (judgement === 'stalled') return this.#restartAfter(work!, 'stalled', currentStack());
    this.#setSuspect(judgement === 'suspect' ? work : undefined);
    if (judgement !== 'hung') return;
    const used = `${durationText(HUNG_FACTOR * limitMs)} of CPU time (${HUNG_FACTOR} times --stall-limit)`;
    announceRestart(`the process did not respond for ${used}`, currentStack());
  }

  /** Node.js itself reports a crash without a culprit, and exits. */
  readonly #handleCrash = (error: unknown): void => {
    const work = this.#tracker.current;
    if (work) this.#restartAfter(work, 'crashed', (error instanceof Error && error.stack) || String(error));
  };

  /** Running out of memory leaves no time to record anything, so the incident is written in advance. */
  #setSuspect(work: Work | undefined): void {
    if (work === this.#suspect) return;
    this.#suspect = work;
    this.options.file.setCurrent(work && this.#incidentOf(work, 'crashed'));
  }

  #restartAfter(work: Work, cause: Incident['cause'], stack: string): void {
    this.options.file.setCurrent(this.#incidentOf(work, cause));
    announceRestart(`${work.component} ${cause} on ${JSON.stringify(work.key)}`, stack);
  }

  #incidentOf(work: Work, cause: Incident['cause']): Incident {
    return { ...this.containment.identify(work), cause, process: this.options.name, atMs: this.options.clock.now() };
  }
}

/** Leaves out the watchdog's own frames. */
function currentStack(): string {
  Error.stackTraceLimit = STACK_FRAMES;
  const lines = (new Error('sample').stack ?? '').split('\n');
  return lines.slice(lines.findIndex((line) => line.includes('<anonymous>:1:1')) + 1).join('\n');
}

function announceRestart(cause: string, stack: string): void {
  const page = 'docs/troubleshooting.md#an-object-stalls-the-control-plane';
  try {
    writeSync(2, printableText(`\ntroupe: ${cause}; restarting. See ${page}\n${stack}\n`));
  } finally {
    restartProcess();
  }
}

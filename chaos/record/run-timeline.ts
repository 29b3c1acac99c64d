/** Collects what happens during one run of an experiment, within the limits of its record. */
import type { Clock } from '../../runtime/process/clock.js';
import {
  type CheckSpan,
  type ExperimentRecord,
  experimentRecordLimits,
  type RecordedCheck,
  type RecordedStep,
} from '../../schemas/chaos/experiment-record.js';
import { truncate } from '../../schemas/text/truncate.js';
import { actionDurationMs, actionText } from '../actions.js';
import type { ScheduledFault } from '../plan.js';
import type { FaultRecord } from '../report.js';
import type { Probe, SteadyStateResult } from '../steady-state/monitor.js';
import { addSample } from './add-sample.js';

type Verdicts = Pick<SteadyStateResult, 'before' | 'during' | 'after'>;

interface SampledCheck {
  readonly verdicts: Verdicts;
  readonly spans: readonly CheckSpan[];
}

interface FaultPhase {
  readonly fromMs: number;
  readonly toMs?: number;
  readonly schedule: readonly ScheduledFault[];
  readonly done: readonly FaultRecord[];
}

const { stepsMax, unrunActionsMax, spansMax, textLengthMax, reasonLengthMax } = experimentRecordLimits;
/** A busy machine delays a sample. If it is later than this, some were left out, or the command was suspended. */
const lateSampleMsMax = 1_000;

export class RunTimeline {
  readonly #startMs: number;
  readonly #sampled = new Map<Probe, SampledCheck>();
  #faults: FaultPhase | undefined;
  #outcome: Pick<ExperimentRecord, 'result' | 'reason'> = {};

  constructor(
    private readonly experiment: Pick<ExperimentRecord, 'name' | 'seed'>,
    private readonly probes: readonly Probe[],
    private readonly clock: Pick<Clock, 'monotonic'>,
  ) {
    this.#startMs = clock.monotonic();
  }

  /** False for a run that the cluster has refused before its first check. */
  get hasSamples(): boolean {
    return this.#sampled.size > 0;
  }

  /** `beganMs` is on the monotonic clock. The monitor goes on updating `verdicts`. */
  readonly addSample = (probe: Probe, beganMs: number, failure: string | undefined, verdicts: Verdicts): void => {
    const sample = {
      fromMs: this.#sinceStart(beganMs),
      toMs: this.#sinceStart(),
      failure: failure && shorten(failure),
    };
    const limits = {
      spansMax: Math.floor(spansMax / this.probes.length),
      gapMsMax: probe.intervalMs + lateSampleMsMax,
    };
    this.#sampled.set(probe, { verdicts, spans: addSample(this.#sampled.get(probe)?.spans ?? [], sample, limits) });
  };

  /** The run goes on updating `done`, which gets one entry for each scheduled fault, in order. */
  beginFaults(schedule: readonly ScheduledFault[], done: readonly FaultRecord[]): void {
    this.#faults = { fromMs: this.#sinceStart(), schedule, done };
  }

  endFaults(): void {
    this.#faults &&= { ...this.#faults, toMs: this.#sinceStart() };
  }

  /** The run has failed, and still waits for recovery. */
  fail(reason: string): void {
    this.#outcome = { reason };
  }

  finish({ result, reason }: Pick<ExperimentRecord, 'result' | 'reason'>): void {
    this.#outcome = { result, reason };
  }

  toRecord(): ExperimentRecord {
    const { name, seed } = this.experiment;
    const { result, reason } = this.#outcome;
    const faults = this.#faults;
    return {
      name: name && shorten(name),
      seed,
      elapsedMs: this.#sinceStart(),
      faultsFromMs: faults?.fromMs,
      faultsToMs: faults?.toMs,
      result,
      reason: reason && truncate(reason, reasonLengthMax),
      steps: faults?.done.slice(0, stepsMax).map((fault, index) => toStep(faults, fault, index)) ?? [],
      omittedSteps: Math.max(0, (faults?.done.length ?? 0) - stepsMax),
      ...(faults?.toMs !== undefined && describeUnrun(faults)),
      checks: this.probes.map((probe) => toCheck(probe, this.#sampled.get(probe))),
    };
  }

  #sinceStart(timeMs = this.clock.monotonic()): number {
    return Math.max(0, Math.round(timeMs - this.#startMs));
  }
}

function describeUnrun({ schedule, done }: FaultPhase): Pick<ExperimentRecord, 'unrunSteps' | 'unrunActions'> {
  const unrun = schedule.slice(done.length);
  if (unrun.length === 0) return {};
  const actions = new Set(unrun.map(({ action }) => actionText(action)));
  return { unrunSteps: unrun.length, unrunActions: [...actions].slice(0, unrunActionsMax).map(shorten) };
}

function toCheck({ name, tolerateMs }: Probe, sampled: SampledCheck | undefined): RecordedCheck {
  const { before, during, after } = sampled?.verdicts ?? {};
  const isBroken = [before, during, after].includes('broken');
  return { name: shorten(name), tolerateMs, isBroken, spans: sampled?.spans ?? [] };
}

function toStep(phase: FaultPhase, fault: FaultRecord, index: number): RecordedStep {
  const step = { action: shorten(fault.action), atMs: phase.fromMs + Math.round(fault.atMs) };
  if (fault.struck === undefined) return { ...step, forMs: 0, error: shorten(fault.why ?? '') };
  const { action } = phase.schedule[index]!;
  // The run ends all faults with the phase, except that it cannot resume a paused process.
  const leftMs = phase.toMs === undefined || action.kind === 'pause' ? Infinity : Math.max(0, phase.toMs - step.atMs);
  return {
    ...step,
    forMs: Math.min(actionDurationMs(action), leftMs),
    target: mayNameObject(fault.struck) ? undefined : shorten(fault.struck),
    recoveryMs: fault.recoveryMs && Math.round(fault.recoveryMs),
  };
}

/** An actor's address can name an object, such as a Secret, that the readers of the record may not know of. */
function mayNameObject(target: string): boolean {
  return target.startsWith('actor ') && target.includes('/');
}

function shorten(text: string): string {
  return truncate(text, textLengthMax);
}

/** Formats the report of a chaos run: the injected faults and the results of the checks. */
import { columnsOf } from '../server/process/table.js';
import type { LoadStats } from './load.js';
import type { SteadyStateResult } from './steady-state/monitor.js';

export interface FaultRecord {
  readonly atMs: number;
  readonly action: string;
  /** The target, such as `host h1`. Undefined if the fault was skipped; `why` then gives the reason. */
  readonly struck?: string;
  readonly why?: string;
  /**
   * The time until every shard had an owner, a new write was acknowledged and the steady state held, measured from when
   * the fault took effect or, for a bus fault or a timed fault in pods, from when it ended. Undefined if the cluster
   * did not recover.
   */
  readonly recoveryMs?: number | undefined;
}

export interface Check {
  readonly name: string;
  readonly verdict: 'held' | 'broken' | 'not checked';
  readonly detail: string;
}

export interface RunReport {
  readonly cluster: string;
  readonly seed: number;
  readonly lastedMs: number;
  readonly endedEarly: boolean;
  readonly faults: readonly FaultRecord[];
  readonly checks: readonly Check[];
  readonly traffic?: LoadStats | undefined;
  /** Present if the plan has a steady state. */
  readonly experiment?: ExperimentReport;
}

interface ExperimentReport {
  readonly name: string | undefined;
  /** `not started`: the steady state did not hold before the first fault. */
  readonly result: keyof typeof exitCodes;
  readonly reason?: string;
  readonly steadyState: readonly SteadyStateResult[];
}

interface ExperimentFacts {
  readonly notSteadyBefore: string | undefined;
  /** The first violation of the steady state, or the step that could not be injected. */
  readonly failure: string | undefined;
  readonly isInterrupted: boolean;
}

const exitCodes = { passed: 0, failed: 1, 'not started': 2, interrupted: 130 } as const;

export function judgeExperiment(
  report: RunReport,
  { notSteadyBefore, failure, isInterrupted }: ExperimentFacts,
): Pick<ExperimentReport, 'result' | 'reason'> {
  if (failure !== undefined) return { result: 'failed', reason: failure };
  if (isInterrupted) return { result: 'interrupted' };
  if (notSteadyBefore !== undefined)
    return {
      result: 'not started',
      reason: `the steady state did not hold before the first fault: ${notSteadyBefore}`,
    };
  if (!report.faults.some(({ struck }) => struck !== undefined))
    return { result: 'failed', reason: 'no fault was injected' };
  if (!hasFailed(report)) return { result: 'passed' };
  return { result: 'failed', reason: 'Troupe violated an invariant, or did not recover from a fault' };
}

export const exitCodeOf = (report: RunReport): number =>
  report.experiment ? exitCodes[report.experiment.result] : Number(hasFailed(report));

/** True if an invariant was violated or the cluster did not recover from a fault. */
export function hasFailed({ checks, faults }: RunReport): boolean {
  return checks.some(({ verdict }) => verdict === 'broken') || faults.some((fault) => isUnrecovered(fault));
}

export function slowestOf(faults: readonly FaultRecord[]): FaultRecord | undefined {
  return faults.filter(({ recoveryMs }) => recoveryMs !== undefined).sort((a, b) => b.recoveryMs! - a.recoveryMs!)[0];
}

export function reportLines(report: RunReport): string[] {
  const { cluster, seed, lastedMs, endedEarly, faults, checks, traffic, experiment } = report;
  const struck = faults.filter((fault) => fault.struck !== undefined).length;
  const table = (head: string[], rows: string[][]): string[] =>
    rows.length > 0 ? [...columnsOf([head, ...rows]), ''] : [];
  return [
    ...(experiment?.name ? [`Experiment: ${experiment.name}`] : []),
    `Chaos in cluster ${cluster}, seed ${seed}: ${count(struck, 'fault')} in ${seconds(lastedMs)}${endedEarly ? ', ended early' : ''}`,
    '',
    ...table(['AT', 'FAULT', 'STRUCK', 'RECOVERED AFTER'], faults.map(faultRow)),
    ...table(
      ['STEADY STATE', 'BEFORE', 'DURING', 'AFTER', 'DETAIL'],
      experiment?.steadyState.map(steadyStateRow) ?? [],
    ),
    ...table(
      ['INVARIANT', 'VERDICT', 'DETAIL'],
      checks.map(({ name, verdict, detail }) => [name, verdict, detail]),
    ),
    ...(traffic ? [trafficLine(traffic)] : []),
    ...(experiment && struck === 0 ? [] : [slowestLine(faults)]),
    resultLine(report),
  ];
}

function resultLine(report: RunReport): string {
  const { result, reason } = report.experiment ?? { result: hasFailed(report) ? 'failed' : 'passed' };
  return `${result === 'passed' ? result : result.toUpperCase()}${reason ? `: ${reason}` : ''}`;
}

function steadyStateRow(result: SteadyStateResult): string[] {
  const { name, before, during, after, samples, failedSamples, longestFailureMs, lastFailure } = result;
  const failed = `${failedSamples} of ${count(samples, 'sample')} failed, once for at least ${seconds(longestFailureMs)}: ${lastFailure}`;
  return [name, before, during, after, failedSamples > 0 ? failed : (lastFailure ?? count(samples, 'sample'))];
}

function faultRow(fault: FaultRecord): string[] {
  const { atMs, action, struck, why, recoveryMs } = fault;
  const recovered = recoveryMs === undefined ? (isUnrecovered(fault) ? 'NOT' : '-') : seconds(recoveryMs);
  return [seconds(atMs), action, struck ?? `skipped: ${why}`, recovered];
}

function trafficLine({ acknowledged, unknown, refused, longestPauseMs, slowestWriteMs }: LoadStats): string {
  return `Writes: ${acknowledged} acknowledged, ${unknown} with unknown outcome, ${refused} temporarily rejected; the slowest took ${seconds(slowestWriteMs)}, and the longest gap between writes was ${seconds(longestPauseMs)}`;
}

function slowestLine(faults: readonly FaultRecord[]): string {
  const slowest = slowestOf(faults);
  return slowest
    ? `Slowest recovery: ${seconds(slowest.recoveryMs!)}, from ${slowest.action} (${slowest.struck}) at ${seconds(slowest.atMs)}`
    : 'Slowest recovery: no recovery was observed';
}

const isUnrecovered = ({ struck, recoveryMs }: FaultRecord): boolean =>
  struck !== undefined && recoveryMs === undefined;
const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
const count = (n: number, noun: string): string => `${n} ${noun}${n === 1 ? '' : 's'}`;

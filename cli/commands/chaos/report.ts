/** Formats the report of a chaos run: the injected faults and the results of the checks. */
import { columnsOf } from '../../output/table.js';
import type { LoadStats } from './load.js';

export interface FaultRecord {
  readonly atMs: number;
  readonly action: string;
  /** The target, such as `host h1`. Undefined if the fault was skipped; `why` then gives the reason. */
  readonly struck?: string;
  readonly why?: string;
  /**
   * The time until every shard had an owner and a new write was acknowledged, measured from when the fault took effect
   * or, for a bus fault, from when it ended. Undefined if the cluster did not recover.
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
}

/** True if an invariant was violated or the cluster did not recover from a fault. */
export function hasFailed({ checks, faults }: RunReport): boolean {
  return checks.some(({ verdict }) => verdict === 'broken') || faults.some((fault) => isUnrecovered(fault));
}

export function slowestOf(faults: readonly FaultRecord[]): FaultRecord | undefined {
  return faults.filter(({ recoveryMs }) => recoveryMs !== undefined).sort((a, b) => b.recoveryMs! - a.recoveryMs!)[0];
}

export function reportLines(report: RunReport): string[] {
  const { cluster, seed, lastedMs, endedEarly, faults, checks, traffic } = report;
  const struck = faults.filter((fault) => fault.struck !== undefined).length;
  return [
    `Chaos in cluster ${cluster}, seed ${seed}: ${count(struck, 'fault')} in ${seconds(lastedMs)}${endedEarly ? ', ended early' : ''}`,
    '',
    ...columnsOf([['AT', 'FAULT', 'STRUCK', 'RECOVERED AFTER'], ...faults.map(faultRow)]),
    '',
    ...columnsOf([
      ['INVARIANT', 'VERDICT', 'DETAIL'],
      ...checks.map(({ name, verdict, detail }) => [name, verdict, detail]),
    ]),
    '',
    ...(traffic ? [trafficLine(traffic)] : []),
    slowestLine(faults),
    hasFailed(report) ? 'FAILED' : 'passed',
  ];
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

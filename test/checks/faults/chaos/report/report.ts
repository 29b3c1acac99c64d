/** Formats the report of a run: the injected faults, the checks, and the recovery times. */
import type { RunResult } from '../chaos-run.js';
import type { LogLine } from '../cluster/role-process.js';
import { counted, distribution, percentile } from './figures.js';

/** How long after a fault its effects may still appear in a host's log. */
const aftermathMs = 10_000;
const violationsShown = 20;

/** Returns the leases that were lost while no fault was active. More than one in ten minutes fails a run. */
export function unexcusedLeases({ diary, scene }: RunResult): LogLine[] {
  const lines = scene.hostLog();
  return lines.filter(
    ({ msg, time }) =>
      /^(the host lease (expired|has ended|is given up)|releasing the host lease)/.test(msg) &&
      !diary.isExcused(time, aftermathMs),
  );
}

export function isGood(result: RunResult): boolean {
  const leasesMax = Math.max(1, result.diary.elapsedMs / 600_000);
  return result.verdict.count === 0 && unexcusedLeases(result).length <= leasesMax;
}

export function reportOf(result: RunResult): string {
  const { verdict, diary, scene } = result;
  const deeds = new Map<string, number>();
  for (const { what } of diary.deeds) {
    const kind = what.replace(/(?<=[a-z])-\d+/g, '');
    deeds.set(kind, (deeds.get(kind) ?? 0) + 1);
  }
  const recoveries = [...diary.recoveries].map(([what, times]) => `    ${what}: ${distribution(times)}`);
  const slowest = [...diary.recoveries]
    .flatMap(([what, times]) => times.map((time) => ({ what, time })))
    .sort((a, b) => b.time - a.time)[0];
  const latency = (share: number) => `${percentile(diary.latenciesMs, share).toFixed(0)} ms`;
  return [
    `${isGood(result) ? 'PASSED' : 'FAILED'} after ${(diary.elapsedMs / 60_000).toFixed(1)} minutes`,
    `  injected   ${diary.deeds.length} faults: ${counted(deeds)}`,
    `  requests   ${diary.latenciesMs.length.toLocaleString('en-US')}: ${counted(diary.answers)}`,
    ...(diary.latenciesMs.length > 0
      ? [`             latency p50 ${latency(0.5)}, p99 ${latency(0.99)}, max ${latency(1)} (${diary.slowest})`]
      : []),
    `  history    ${scene.traffic.revisions.toLocaleString('en-US')} revisions; watches resumed ${scene.traffic.resumes} times`,
    `  checked    ${counted(verdict.checked)}`,
    '  recovery',
    ...recoveries,
    `    slowest: ${slowest ? `${slowest.what}, ${(slowest.time / 1_000).toFixed(2)} s` : 'none'}`,
    `  leases lost without a fault: ${unexcusedLeases(result).length}`,
    `  violations ${verdict.count}`,
    ...verdict.violations
      .slice(0, violationsShown)
      .map(({ invariant, detail, atMs }) => `    ${new Date(atMs).toISOString()} ${invariant}: ${detail}`),
  ].join('\n');
}

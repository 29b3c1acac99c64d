/** Turns the findings about an object into reports. */
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { argumentsOf, type Finding } from './finding.js';
import type { Report } from './group-findings.js';
import type { ProblemScope } from './problem-scope.js';

/** Keeps the findings that apply now, at most one per reason, and adds their owner and Event. */
export async function reportsOf(
  scope: ProblemScope,
  entry: CacheEntry,
  findings: readonly Finding[],
  nowMs: number,
): Promise<Report[]> {
  const reports: Report[] = [];
  for (const finding of findings) {
    const { reason, sinceMs, graceMs = 0, untilMs = Number.POSITIVE_INFINITY } = finding;
    if (nowMs < sinceMs + graceMs || nowMs > untilMs || reports.some((report) => report.finding.reason === reason))
      continue;
    if (finding.standsInFor && (await scope.includes(finding.standsInFor, undefined))) continue;
    if (await finding.unless?.(scope.lookup, scope.listLookup, nowMs)) continue;
    const event = finding.event && (await scope.eventOf(entry, finding.event, nowMs));
    if (finding.event?.isRequired && event === undefined) continue;
    const { object, namespace, name } = entry;
    const { kind } = object;
    const command = finding.command ?? `kubectl describe ${kind.toLowerCase()} ${argumentsOf(object)}`;
    const startMs = finding.beganWith ? await scope.startOf(entry, finding.beganWith, sinceMs) : sinceMs;
    reports.push({
      finding,
      startMs,
      event,
      command,
      object: { kind, namespace, name },
      owner: await scope.ownerOf(kind, entry),
    });
  }
  return reports;
}

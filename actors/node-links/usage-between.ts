/** Computes average usage from two samples of cumulative counters. Pure. */
import type {
  ContainerTotals,
  NodeUsage,
  PodUsage,
  UsageSample,
  UsageTotals,
} from '../../schemas/messages/node-usage.js';
import { usage as limits } from '../../schemas/limits.js';

interface Average {
  readonly cpuNanoCores: number;
  readonly memoryBytes: number;
  readonly windowMs: number;
}

/** A container started after the first sample is averaged since its start. Undefined if the window is too short. */
function averageOf(
  before: UsageTotals | undefined,
  now: UsageTotals,
  fromMs: number,
  timeMs: number,
): Average | undefined {
  const isSame = before?.startedAtMs === now.startedAtMs && before.cpuSeconds <= now.cpuSeconds;
  const windowMs = timeMs - (isSame ? fromMs : now.startedAtMs);
  if (windowMs < limits.windowMinMs / 2) return undefined;
  const cpuSeconds = now.cpuSeconds - (isSame ? before.cpuSeconds : 0);
  return { cpuNanoCores: Math.round((cpuSeconds * 1e12) / windowMs), memoryBytes: now.workingSetBytes, windowMs };
}

export function usageBetween(before: UsageSample, now: UsageSample): NodeUsage {
  const { timeMs, disk } = now;
  const known = new Map(before.pods.map(({ uid, containers }) => [uid, containers]));
  const pods = now.pods.flatMap(({ uid, containers }) =>
    podBetween(uid, known.get(uid), containers, before.timeMs, timeMs),
  );
  const whole = averageOf({ ...before, startedAtMs: now.startedAtMs }, now, before.timeMs, timeMs);
  return {
    timeMs,
    ...(whole ?? { cpuNanoCores: 0, memoryBytes: now.workingSetBytes, windowMs: 0 }),
    pods,
    ...(disk && { disk }),
  };
}

function podBetween(
  uid: string,
  before: readonly ContainerTotals[] = [],
  now: readonly ContainerTotals[],
  fromMs: number,
  timeMs: number,
): PodUsage[] {
  const containers: PodUsage['containers'][number][] = [];
  let windowMs = 0;
  for (const totals of now) {
    const { name } = totals;
    const average = averageOf(
      before.find((candidate) => candidate.name === name),
      totals,
      fromMs,
      timeMs,
    );
    if (!average) return [];
    containers.push({ name, cpuNanoCores: average.cpuNanoCores, memoryBytes: average.memoryBytes });
    windowMs = Math.max(windowMs, average.windowMs);
  }
  return containers.length > 0 ? [{ uid, timeMs, windowMs, containers }] : [];
}

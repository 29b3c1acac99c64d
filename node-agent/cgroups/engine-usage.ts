/** Reads pod usage from the container engine, for machines on which the cgroups are not visible. */
import type { MeteredPod, NetworkTraffic, PodUsage, Usage } from './usage.js';

/** Queries the engine for a container's usage. Resolves to undefined if the container no longer exists. */
export type QueryEngine = (
  containerId: string,
) => Promise<{ readonly usage: Usage; readonly network: readonly NetworkTraffic[] } | undefined>;

const NOTHING: Usage = { cpuSeconds: 0, memoryBytes: 0, workingSetBytes: 0, rssBytes: 0, swapBytes: 0 };

/** The engine reports the pod's network counters for every container, so only the first result is used. */
export async function engineUsage(ask: QueryEngine, { containers }: MeteredPod): Promise<PodUsage> {
  const answers = await Promise.all(containers.map(({ state }) => ask(state.id)));
  const usages = answers.map((answer) => answer?.usage ?? NOTHING);
  return { whole: sumOf(usages), containers: usages, network: answers.find(Boolean)?.network ?? [] };
}

const sumOf = (usages: readonly Usage[]): Usage =>
  usages.reduce(
    (sum, one) => ({
      cpuSeconds: sum.cpuSeconds + one.cpuSeconds,
      memoryBytes: sum.memoryBytes + one.memoryBytes,
      workingSetBytes: sum.workingSetBytes + one.workingSetBytes,
      rssBytes: sum.rssBytes + one.rssBytes,
      swapBytes: sum.swapBytes + one.swapBytes,
    }),
    NOTHING,
  );

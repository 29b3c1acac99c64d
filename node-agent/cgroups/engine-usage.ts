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
    (sum, usage) => ({
      cpuSeconds: sum.cpuSeconds + usage.cpuSeconds,
      memoryBytes: sum.memoryBytes + usage.memoryBytes,
      workingSetBytes: sum.workingSetBytes + usage.workingSetBytes,
      rssBytes: sum.rssBytes + usage.rssBytes,
      swapBytes: sum.swapBytes + usage.swapBytes,
    }),
    NOTHING,
  );

/** What pods use where only the container engine can tell. */
import type { MeteredPod, NetworkTraffic, PodUsage, Usage } from './usage.js';

/** Undefined for a container that is gone. */
export type AskEngine = (
  containerId: string,
) => Promise<{ readonly usage: Usage; readonly network: readonly NetworkTraffic[] } | undefined>;

const NOTHING: Usage = { cpuSeconds: 0, memoryBytes: 0, workingSetBytes: 0, rssBytes: 0, swapBytes: 0 };

/** The engine counts a pod's network for each of its containers. */
export async function engineUsage(ask: AskEngine, { containers }: MeteredPod): Promise<PodUsage> {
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

/** Converts a node sample to the compact form that the node-link expects. Pure. */
import type { UsageSample, UsageTotals } from '../../schemas/messages/node-usage.js';
import type { NodeSample, Sampled } from './node-sample.js';

const totalsOf = ({ startedAtMs, usage: { cpuSeconds, workingSetBytes } }: Sampled): UsageTotals => {
  return { startedAtMs, cpuSeconds, workingSetBytes };
};

export function usageSample(sample: NodeSample): UsageSample {
  const pods = sample.pods.map(({ pod, containers }) => ({
    uid: pod.metadata.uid,
    containers: containers.map((container) => ({ name: container.state.name, ...totalsOf(container) })),
  }));
  const { availableBytes, capacityBytes } = sample.disk;
  return { timeMs: sample.timeMs, ...totalsOf(sample), pods, disk: { availableBytes, capacityBytes } };
}

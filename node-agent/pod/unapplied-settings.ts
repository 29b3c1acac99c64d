/** Lists the settings of a container that its node accepts but cannot apply, as Warning events. Pure. */
import type { Container, Pod } from '../../schemas/meta/object.js';
import type { ContainerResources } from '../containers/container-runtime.js';
import type { MachineFacts } from './pod-services.js';
import { seLinuxOptionsOf } from './selinux-labels.js';

const NO_SELINUX = "SELinux is not enabled in this node's container runtime, so seLinuxOptions is ignored";

export function findUnappliedSettings(
  pod: Pod,
  container: Container,
  { memoryBytes, cpuQuotaMicros }: ContainerResources,
  { hasSeLinux, unenforcedLimits }: Pick<MachineFacts, 'hasSeLinux' | 'unenforcedLimits'>,
): { readonly reason: string; readonly message: string }[] {
  // Every container has a CPU weight, so only the node's condition reports that.
  const isSet = { memory: memoryBytes, swap: memoryBytes, cpu: cpuQuotaMicros, 'cpu-weight': undefined };
  const limits = unenforcedLimits.filter(({ kind }) => isSet[kind] !== undefined);
  const isLabelIgnored = !hasSeLinux && Object.values(seLinuxOptionsOf(pod, container) ?? {}).some(Boolean);
  return [
    ...limits.map(({ message }) => ({ reason: 'LimitNotEnforced', message })),
    ...(isLabelIgnored ? [{ reason: 'UnsupportedField', message: NO_SELINUX }] : []),
  ];
}

/**
 * Rejects pods that a node cannot run regardless of free resources, like the kubelet's admission and with its messages.
 * Pure.
 */
import { SAFE_SYSCTLS } from '../../schemas/kinds/pod/safe-sysctls.js';
import type { Pod } from '../../schemas/meta/object.js';
import { appArmorOf } from '../pod/container-spec.js';
import type { PodVerdict } from '../pod/pod-status.js';
import { type Pressure, findPressureRejection } from './pressure.js';
import { sysctlName } from '../../schemas/kinds/pod/sysctl-name.js';

const OS_LABEL = 'kubernetes.io/os';

export interface NodeAdmissionState {
  readonly hasAppArmor: boolean;
  readonly hasSupplementalGroupsPolicy?: boolean;
  /** Sysctls allowed in addition to the safe ones: names, or prefixes that end in `*`. */
  readonly unsafeSysctls: readonly string[];
  readonly pressures: readonly Pressure[];
  readonly isShuttingDown: boolean;
}

/**
 * Returns why the pod is rejected, or undefined if it is admitted. An offline node rejects no pod for a temporary
 * condition, because nothing would replace it.
 */
export function findRejection(pod: Pod, machine: NodeAdmissionState, isOffline = false): PodVerdict | undefined {
  if (machine.isShuttingDown && !isOffline)
    return { reason: 'NodeShutdown', message: 'Pod was rejected as the node is shutting down.' };
  const excess = findExcess(pod);
  if (excess) return { reason: 'PodTooLarge', message: excess };
  const osLabel = pod.metadata.labels?.[OS_LABEL];
  if (osLabel !== undefined && osLabel !== 'linux')
    return {
      reason: 'PodOSSelectorNodeLabelDoesNotMatch',
      message: "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label",
    };
  const { os } = pod.spec;
  if (os && os.name !== 'linux')
    return { reason: 'PodOSNotSupported', message: "Failed to admit pod as the OS field doesn't match node OS" };
  if (pod.spec.securityContext?.supplementalGroupsPolicy === 'Strict' && !machine.hasSupplementalGroupsPolicy)
    return {
      reason: 'SupplementalGroupsPolicyNotSupported',
      message: 'SupplementalGroupsPolicy=Strict is not supported in this node',
    };
  const sysctl = forbiddenSysctl(pod, machine);
  if (sysctl) return { reason: 'SysctlForbidden', message: `forbidden sysctl: ${sysctl}` };
  if (machine.hasAppArmor || !needsAppArmor(pod))
    return isOffline ? undefined : findPressureRejection(machine.pressures, pod);
  return { reason: 'AppArmor', message: 'Cannot enforce AppArmor: AppArmor is not enabled on the host' };
}

/** The work for a pod grows faster than these lists, and all pods share the agent's thread. */
function findExcess({ spec, status }: Pod): string | undefined {
  if (status?.containerStatuses?.length) return undefined; // An agent without these limits has accepted it.
  const counts = [
    ['containers', spec.containers.length + (spec.initContainers?.length ?? 0), 500],
    ['volumes', spec.volumes?.length ?? 0, 1_000],
    ['image pull secrets', spec.imagePullSecrets?.length ?? 0, 100],
  ] as const;
  for (const [what, count, max] of counts)
    if (count > max) return `the pod has ${count} ${what}, but a node accepts at most ${max}`;
  return undefined;
}

function forbiddenSysctl({ spec }: Pod, { unsafeSysctls }: NodeAdmissionState): string | undefined {
  for (const { name } of spec.securityContext?.sysctls ?? []) {
    const plain = sysctlName(name);
    const isAllowed = unsafeSysctls.some((allowed) =>
      allowed.endsWith('*') ? plain.startsWith(allowed.slice(0, -1)) : plain === allowed,
    );
    if (!SAFE_SYSCTLS.has(plain) && !isAllowed) return `${JSON.stringify(plain)} not allowlisted`;
    const shared = plain.startsWith('net.') ? spec.hostNetwork && 'Net' : spec.hostIPC && 'IPC';
    if (shared) return `${JSON.stringify(plain)} not allowed with host ${shared} enabled`;
  }
  return undefined;
}

const needsAppArmor = (pod: Pod): boolean =>
  [...(pod.spec.initContainers ?? []), ...pod.spec.containers].some((container) => {
    const profile = appArmorOf(pod, container);
    return profile !== undefined && profile.type !== 'Unconfined';
  });

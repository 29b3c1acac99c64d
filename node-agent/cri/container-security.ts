/**
 * Translates a container's security settings for CRI. A runtime applies no seccomp filter and masks nothing unless it is
 * asked to, so the defaults are spelled out here. Pure.
 */
import { posix } from 'node:path';
import type { ContainerSpec } from '../containers/container-runtime.js';
import { type ContainerSecurity, namespaceMode, profileType, type SandboxConfig } from './messages.js';

type Security = ContainerSpec['security'];

/** The kubelet's seccomp directory, where tools install profiles. */
const SECCOMP_PROFILES = '/var/lib/kubelet/seccomp';

/** The defaults of the kubelet and of Docker. */
const MASKED_PATHS = [
  ...'acpi asound interrupts kcore keys latency_stats sched_debug scsi timer_list timer_stats'
    .split(' ')
    .map((name) => `/proc/${name}`),
  '/sys/devices/virtual/powercap',
  '/sys/firmware',
];
const READ_ONLY_PATHS = ['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sys', '/proc/sysrq-trigger'];

/** The runtime adds the prefix itself, and would silently keep a capability that is dropped as `CAP_NET_RAW`. */
const capabilityOf = (name: string): string => name.toUpperCase().replace(/^CAP_/, '');

function seccompOf({ seccomp, privileged }: Security): ContainerSecurity['seccomp'] {
  if (privileged || seccomp === 'unconfined') return { type: profileType.unconfined };
  if (typeof seccomp !== 'object') return { type: profileType.runtimeDefault };
  return { type: profileType.localhost, localhostRef: posix.join(SECCOMP_PROFILES, seccomp.localhostPath) };
}

/** Without a profile, the runtime applies its default wherever AppArmor is enabled. */
function appArmorOf({ appArmorProfile: name }: Security): ContainerSecurity['appArmor'] {
  if (name === undefined) return undefined;
  return name === 'unconfined' ? { type: profileType.unconfined } : { type: profileType.localhost, localhostRef: name };
}

/** CRI has no field for a group's name, but runtimes resolve `USER:GROUP` as a user's name. */
function userOf({ user: text }: Security): ContainerSecurity {
  if (!text) return {};
  const [user = '', group] = text.split(':');
  const isNumber = (word: string) => /^\d+$/.test(word);
  if (group && !isNumber(group)) return { runAsUsername: text };
  return {
    ...(isNumber(user) ? { runAsUser: { value: Number(user) } } : { runAsUsername: user }),
    ...(group && { runAsGroup: { value: Number(group) } }),
  };
}

/** `machineMaskedPaths` are the masked paths that depend on the hardware. */
export function containerSecurityOf(
  { security, targetId }: ContainerSpec,
  sandbox: SandboxConfig,
  machineMaskedPaths: readonly string[],
): ContainerSecurity {
  const namespaces = sandbox.linux?.security?.namespaces;
  const isMasked = security.maskedPathsDefault && !security.privileged;
  const hasTarget = targetId !== undefined && namespaces?.pid === namespaceMode.container;
  return {
    ...userOf(security),
    namespaces: hasTarget ? { ...namespaces, pid: namespaceMode.target, targetId } : namespaces,
    privileged: security.privileged,
    capabilities: {
      add: security.capabilitiesAdd.map(capabilityOf),
      drop: security.capabilitiesDrop.map(capabilityOf),
    },
    seLinux: security.seLinux && { ...security.seLinux },
    readonlyRootfs: security.readOnlyRootFilesystem,
    supplementalGroups: security.groups,
    hasStrictGroups: security.hasOnlyGivenGroups,
    noNewPrivileges: security.noNewPrivileges,
    maskedPaths: isMasked ? [...MASKED_PATHS, ...machineMaskedPaths] : [],
    readonlyPaths: isMasked ? READ_ONLY_PATHS : [],
    seccomp: seccompOf(security),
    appArmor: appArmorOf(security),
  };
}

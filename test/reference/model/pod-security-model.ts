/**
 * A reference model of the Pod Security Standards, from the tables at
 * https://kubernetes.io/docs/concepts/security/pod-security-standards/. Other sources are noted. It shares no code with
 * the implementation.
 */

/**
 * Returns the values at a path such as `spec.containers[*].ports[*].hostPort`: one per list item, undefined if unset.
 */
function at(value: any, path: string): any[] {
  let found = [value];
  for (const step of path.split('.')) {
    const name = step.replace('[*]', '');
    found = step === name ? found.map((one) => one?.[name]) : found.flatMap((one) => one?.[name] ?? []);
  }
  return found;
}

const ofContainers = (pod: object, path: string) =>
  ['containers', 'initContainers', 'ephemeralContainers'].flatMap((list) => at(pod, `spec.${list}[*].${path}`));
const valuesInPodAndContainers = (pod: object, path: string) => [
  ...at(pod, `spec.${path}`),
  ...ofContainers(pod, path),
];
const annotated = (pod: any, prefix: string): string[] =>
  Object.entries<string>(pod.metadata.annotations).flatMap(([key, value]) => (key.startsWith(prefix) ? value : []));
const only = (values: readonly unknown[], allowed: readonly unknown[]) => values.every((one) => allowed.includes(one));
const onlyOrLocal = (values: readonly string[], allowed: readonly string[]) =>
  values.every((one) => allowed.includes(one) || one.startsWith('localhost/'));

/** A container's field may be unset if the pod's is set, and the pod's if every container's is set. */
function isSetForAll(pod: object, path: string, allowed: readonly unknown[]): boolean {
  const [ofPod] = at(pod, `spec.${path}`);
  const inEffect = ofContainers(pod, path).map((value) => value ?? ofPod);
  return only([ofPod], [undefined, ...allowed]) && only(inEffect, allowed);
}

export const CAPABILITIES =
  'AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT';
/** The value is the Kubernetes minor version that first allowed the sysctl. */
export const SYSCTLS = {
  'kernel.shm_rmid_forced': 0,
  'net.ipv4.ip_local_port_range': 0,
  'net.ipv4.ip_unprivileged_port_start': 0,
  'net.ipv4.tcp_syncookies': 0,
  'net.ipv4.ping_group_range': 0,
  'net.ipv4.ip_local_reserved_ports': 27,
  'net.ipv4.tcp_keepalive_time': 29,
  'net.ipv4.tcp_fin_timeout': 29,
  'net.ipv4.tcp_keepalive_intvl': 29,
  'net.ipv4.tcp_keepalive_probes': 29,
  'net.ipv4.tcp_rmem': 32,
  'net.ipv4.tcp_wmem': 32,
};
export const SELINUX_TYPES = { '': 0, container_t: 0, container_init_t: 0, container_kvm_t: 0, container_engine_t: 31 };
/** The page lacks `image`, which Kubernetes allows (KEP-4639). */
export const VOLUMES = 'configMap csi downwardAPI emptyDir ephemeral persistentVolumeClaim projected secret image';
export const HANDLERS = 'livenessProbe readinessProbe startupProbe lifecycle.postStart lifecycle.preStop';
const PROFILES = ['RuntimeDefault', 'Localhost'];

const allowedIn = (table: Readonly<Record<string, number>>, minor: number) =>
  Object.keys(table).filter((name) => table[name]! <= minor);
const isWindows = (pod: any, minor: number) => minor >= 25 && pod.spec.os?.name === 'windows';
/** From the page about user namespaces. */
const hasOwnUsers = (pod: any, minor: number) => minor >= 35 && pod.spec.hostUsers === false;
const hasDefaultProc = (pod: object) => only(ofContainers(pod, 'securityContext.procMount'), [undefined, 'Default']);

interface Control {
  /** The name used in the rejection message. */
  readonly reason: string;
  readonly since?: number;
  /** The baseline control that this stricter one replaces in the message. */
  readonly covers?: string;
  holds(pod: any, minor: number): boolean;
}

const BASELINE: readonly Control[] = [
  {
    reason: 'hostProcess',
    holds: (pod) =>
      only(valuesInPodAndContainers(pod, 'securityContext.windowsOptions.hostProcess'), [undefined, false]),
  },
  {
    reason: 'host namespaces',
    holds: ({ spec }) => only([spec.hostNetwork, spec.hostPID, spec.hostIPC], [undefined, false]),
  },
  { reason: 'privileged', holds: (pod) => only(ofContainers(pod, 'securityContext.privileged'), [undefined, false]) },
  {
    reason: 'non-default capabilities',
    holds: (pod) => only(ofContainers(pod, 'securityContext.capabilities.add[*]'), CAPABILITIES.split(' ')),
  },
  { reason: 'hostPath volumes', holds: (pod) => only(at(pod, 'spec.volumes[*].hostPath'), [undefined]) },
  { reason: 'hostPort', holds: (pod) => only(ofContainers(pod, 'ports[*].hostPort'), [undefined, 0]) },
  {
    reason: 'probe or lifecycle host',
    since: 34,
    holds: (pod) =>
      HANDLERS.split(' ')
        .flatMap((handler) => [`${handler}.httpGet.host`, `${handler}.tcpSocket.host`])
        .every((path) => only(ofContainers(pod, path), [undefined, ''])),
  },
  {
    reason: 'forbidden AppArmor profile',
    holds: (pod) =>
      only(valuesInPodAndContainers(pod, 'securityContext.appArmorProfile.type'), [undefined, ...PROFILES]) &&
      onlyOrLocal(annotated(pod, 'container.apparmor.security.beta.kubernetes.io/'), ['runtime/default']),
  },
  {
    reason: 'seLinuxOptions',
    holds: (pod, minor) =>
      only(valuesInPodAndContainers(pod, 'securityContext.seLinuxOptions.type'), [
        undefined,
        ...allowedIn(SELINUX_TYPES, minor),
      ]) &&
      ['user', 'role'].every((name) =>
        only(valuesInPodAndContainers(pod, `securityContext.seLinuxOptions.${name}`), [undefined, '']),
      ),
  },
  { reason: 'procMount', holds: (pod, minor) => hasOwnUsers(pod, minor) || hasDefaultProc(pod) },
  {
    reason: 'seccompProfile',
    holds(pod, minor) {
      if (minor >= 19)
        return only(valuesInPodAndContainers(pod, 'securityContext.seccompProfile.type'), [undefined, ...PROFILES]);
      // Annotations preceded the field, according to older editions of the page.
      const keys = ['seccomp.security.alpha.kubernetes.io/pod', 'container.seccomp.security.alpha.kubernetes.io/'];
      return keys.every((key) => onlyOrLocal(annotated(pod, key), ['runtime/default', 'docker/default']));
    },
  },
  {
    reason: 'forbidden sysctls',
    holds: (pod, minor) => only(at(pod, 'spec.securityContext.sysctls[*].name'), allowedIn(SYSCTLS, minor)),
  },
];

const RESTRICTED: readonly Control[] = [
  {
    reason: 'restricted volume types',
    covers: 'hostPath volumes',
    holds: (pod) => at(pod, 'spec.volumes[*]').every((volume) => VOLUMES.split(' ').some((type) => type in volume)),
  },
  {
    reason: 'allowPrivilegeEscalation != false',
    since: 8,
    holds: (pod, minor) =>
      isWindows(pod, minor) || only(ofContainers(pod, 'securityContext.allowPrivilegeEscalation'), [false]),
  },
  {
    reason: 'runAsNonRoot != true',
    holds: (pod, minor) => hasOwnUsers(pod, minor) || isSetForAll(pod, 'securityContext.runAsNonRoot', [true]),
  },
  {
    reason: 'runAsUser=0',
    since: 23,
    holds: (pod, minor) =>
      hasOwnUsers(pod, minor) || !valuesInPodAndContainers(pod, 'securityContext.runAsUser').includes(0),
  },
  {
    reason: 'seccompProfile',
    since: 19,
    covers: 'seccompProfile',
    holds: (pod, minor) => isWindows(pod, minor) || isSetForAll(pod, 'securityContext.seccompProfile.type', PROFILES),
  },
  {
    reason: 'unrestricted capabilities',
    since: 22,
    covers: 'non-default capabilities',
    holds: (pod, minor) =>
      isWindows(pod, minor) ||
      (ofContainers(pod, 'securityContext.capabilities.drop').every((dropped) => dropped?.includes('ALL')) &&
        only(ofContainers(pod, 'securityContext.capabilities.add[*]'), ['NET_BIND_SERVICE'])),
  },
  // From the page about user namespaces: restricted pods must keep the default, even with `hostUsers: false`.
  { reason: 'procMount', covers: 'procMount', holds: hasDefaultProc },
];

/** Returns the controls of a level in a Kubernetes minor version. */
export function controlsOf(level: string, minor: number): readonly Control[] {
  const known = (all: readonly Control[]) => all.filter(({ since = 0 }) => since <= minor);
  if (level === 'privileged') return [];
  const stricter = level === 'restricted' ? known(RESTRICTED) : [];
  return [...known(BASELINE).filter(({ reason }) => !stricter.some(({ covers }) => covers === reason)), ...stricter];
}

/** The result is sorted. */
export const modelReasons = (pod: object, level: string, minor: number): string[] =>
  controlsOf(level, minor)
    .flatMap((control) => (control.holds(pod, minor) ? [] : control.reason))
    .sort();

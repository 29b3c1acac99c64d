/** Validation of the security contexts of pods and containers. */
import type {
  IAppArmorProfile,
  IPodSecurityContext,
  IPodSpec,
  ISeccompProfile,
  ISecurityContext,
  ISysctl,
} from '../../api/core-v1.js';
import { trimSpace } from '../../go/strings.js';
import { duplicate, forbidden, invalid, notSupported, required, tooLong } from '../../meta/field-errors.js';
import { asGoStruct, type GoStruct } from '../../meta/go-struct.js';
import type { Input } from '../input.js';
import { ratcheted } from '../ratcheting.js';
import { checkDescendingPath, checkId, checkIds, checkOneOf, type Errors } from './pod-field-rules.js';
import type { Path } from './pod-path.js';
import { checkWindowsOptions, eachContainer } from './pod-windows.js';

const PROFILE: GoStruct = { Type: '', LocalhostProfile: null };
const SECURITY_CONTEXT: GoStruct = {
  Capabilities: [{ Add: null, Drop: null }],
  Privileged: null,
  SELinuxOptions: [{ User: '', Role: '', Type: '', Level: '' }],
  WindowsOptions: [{ GMSACredentialSpecName: null, GMSACredentialSpec: null, RunAsUserName: null, HostProcess: null }],
  RunAsUser: null,
  RunAsGroup: null,
  RunAsNonRoot: null,
  ReadOnlyRootFilesystem: null,
  AllowPrivilegeEscalation: null,
  ProcMount: null,
  SeccompProfile: [PROFILE],
  AppArmorProfile: [PROFILE],
};

const PROFILE_TYPES: readonly string[] = ['Localhost', 'RuntimeDefault', 'Unconfined'];
export const APPARMOR_PATH_MAX = 4095;
const SYSCTL_MAX = 253;
const SYSCTL_SEGMENT = '[a-z0-9]([-_a-z0-9]*[a-z0-9])?';
const SYSCTL_PATTERN = `^(${SYSCTL_SEGMENT}[\\./])*${SYSCTL_SEGMENT}$`;
const SYSCTL = new RegExp(SYSCTL_PATTERN);
const IPC_SYSCTLS = /^(kernel\.(msgmax|msgmnb|msgmni|sem|shm[a-z_]*)$|fs\.mqueue\.)/;

function checkSeccomp(errors: Errors, path: Path, profile: Input<ISeccompProfile>): void {
  if (!profile.type) errors.push(required(path.child('type'), 'type is required when seccompProfile is set'));
  else if (!PROFILE_TYPES.includes(profile.type)) {
    errors.push(notSupported(path.child('type'), profile.type, PROFILE_TYPES));
  }
  const { localhostProfile } = profile;
  if (profile.type !== 'Localhost') {
    if (localhostProfile === undefined) return;
    const reason = 'can only be set when seccomp type is Localhost';
    errors.push(invalid(path.child('localhostProfile'), asGoStruct(profile, PROFILE), reason));
  } else if (localhostProfile === undefined) {
    errors.push(required(path.child('localhostProfile'), 'must be set when seccomp type is Localhost'));
  } else {
    checkDescendingPath(errors, path, 'localhostProfile', localhostProfile);
  }
}

function checkAppArmorLocalhost(errors: Errors, path: Path, profile: string | undefined): void {
  if (profile === undefined || profile === '') {
    errors.push(required(path, 'must be set when AppArmor type is Localhost'));
    return;
  }
  if (trimSpace(profile) !== profile)
    errors.push(ratcheted(invalid(path, profile, 'must not be padded with whitespace')));
  if (profile.length > APPARMOR_PATH_MAX) errors.push(tooLong(path, '', APPARMOR_PATH_MAX));
}

function checkAppArmor(errors: Errors, path: Path, profile: Input<IAppArmorProfile>): void {
  const { type, localhostProfile } = profile;
  if (type === 'Localhost') checkAppArmorLocalhost(errors, path.child('localhostProfile'), localhostProfile);
  else if (!type) errors.push(required(path.child('type'), 'type is required when appArmorProfile is set'));
  else if (!PROFILE_TYPES.includes(type)) errors.push(notSupported(path.child('type'), type, PROFILE_TYPES));
  else if (localhostProfile !== undefined) {
    const reason = 'can only be set when AppArmor type is Localhost';
    errors.push(invalid(path.child('localhostProfile'), localhostProfile, reason));
  }
}

function checkHostSysctl(errors: Errors, path: Path, sysctl: string, spec: Input<IPodSpec>): void {
  const name = sysctl.replaceAll('/', '.');
  if (spec.hostNetwork && name.startsWith('net.')) {
    errors.push(invalid(path, sysctl, "may not be specified when 'hostNetwork' is true"));
  } else if (spec.hostIPC && IPC_SYSCTLS.test(name)) {
    errors.push(invalid(path, sysctl, "may not be specified when 'hostIPC' is true"));
  }
}

function checkSysctls(errors: Errors, path: Path, sysctls: readonly Input<ISysctl>[], spec: Input<IPodSpec>): void {
  const names = new Set<string>();
  sysctls.forEach(({ name = '' }, i) => {
    const at = path.index(i).child('name');
    if (!name) errors.push(required(at));
    else if (name.length > SYSCTL_MAX || !SYSCTL.test(name)) {
      errors.push(invalid(at, name, `must have at most ${SYSCTL_MAX} characters and match regex ${SYSCTL_PATTERN}`));
    } else if (names.has(name)) errors.push(duplicate(at, name));
    checkHostSysctl(errors, at, name, spec);
    names.add(name);
  });
}

export function checkPodSecurityContext(
  errors: Errors,
  path: Path,
  context: Input<IPodSecurityContext>,
  spec: Input<IPodSpec>,
): void {
  checkId(errors, path, 'fsGroup', context.fsGroup);
  checkId(errors, path, 'runAsUser', context.runAsUser);
  checkId(errors, path, 'runAsGroup', context.runAsGroup);
  checkIds(errors, path, 'supplementalGroups', context.supplementalGroups);
  if (context.sysctls) checkSysctls(errors, path.child('sysctls'), context.sysctls, spec);
  checkOneOf(errors, path, 'fsGroupChangePolicy', context.fsGroupChangePolicy, ['Always', 'OnRootMismatch']);
  if (context.seccompProfile) checkSeccomp(errors, path.child('seccompProfile'), context.seccompProfile);
  if (context.windowsOptions) checkWindowsOptions(errors, path.child('windowsOptions'), context.windowsOptions);
  if (context.appArmorProfile) checkAppArmor(errors, path.child('appArmorProfile'), context.appArmorProfile);
  checkOneOf(errors, path, 'supplementalGroupsPolicy', context.supplementalGroupsPolicy, ['Merge', 'Strict']);
  checkOneOf(errors, path, 'seLinuxChangePolicy', context.seLinuxChangePolicy, ['MountOption', 'Recursive']);
}

function checkEscalation(errors: Errors, path: Path, context: Input<ISecurityContext>): void {
  const shown = () => asGoStruct(context, SECURITY_CONTEXT);
  if (context.privileged) {
    errors.push(invalid(path, shown(), 'cannot set `allowPrivilegeEscalation` to false and `privileged` to true'));
  }
  if (context.capabilities?.add?.includes('CAP_SYS_ADMIN')) {
    const reason = 'cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN';
    errors.push(invalid(path, shown(), reason));
  }
}

export function checkSecurityContext(
  errors: Errors,
  path: Path,
  context: Input<ISecurityContext>,
  hostUsers: boolean,
): void {
  checkId(errors, path, 'runAsUser', context.runAsUser);
  checkId(errors, path, 'runAsGroup', context.runAsGroup);
  const { procMount } = context;
  if (procMount !== undefined) {
    if (procMount !== 'Default' && procMount !== 'Unmasked') {
      errors.push(notSupported(path.child('procMount'), procMount, ['Default', 'Unmasked']));
    }
    if (hostUsers && procMount === 'Unmasked') {
      errors.push(invalid(path.child('procMount'), procMount, '`hostUsers` must be false to use `Unmasked`'));
    }
  }
  if (context.seccompProfile) checkSeccomp(errors, path.child('seccompProfile'), context.seccompProfile);
  if (context.allowPrivilegeEscalation === false) checkEscalation(errors, path, context);
  if (context.windowsOptions) checkWindowsOptions(errors, path.child('windowsOptions'), context.windowsOptions);
  if (context.appArmorProfile) checkAppArmor(errors, path.child('appArmorProfile'), context.appArmorProfile);
}

/** A pod with its own user namespace cannot use the host's other namespaces. */
export function checkHostUsers(errors: Errors, path: Path, spec: Input<IPodSpec>): void {
  if (spec.hostUsers !== false) return;
  const reason = 'when `hostUsers` is false';
  if (spec.hostNetwork) errors.push(forbidden(path.child('hostNetwork'), reason));
  if (spec.hostPID) errors.push(forbidden(path.child('HostPID'), reason));
  if (spec.hostIPC) errors.push(forbidden(path.child('HostIPC'), reason));
  eachContainer(spec, path, ({ volumeDevices }, at) => {
    if (volumeDevices?.length) errors.push(forbidden(at.child('volumeDevices'), reason));
  });
}

/** Validation of containers, init containers and ephemeral containers. */
import type { IContainer, IContainerPort, IEphemeralContainer, IPodSpec } from '../../api/core-v1.js';
import { trimSpace } from '../../go/strings.js';
import { duplicate, forbidden, invalid, notFound, pushInvalid, required } from '../../meta/field-errors.js';
import { portName, portNumber } from '../../meta/names.js';
import type { Input } from '../input.js';
import { ratcheted } from '../ratcheting.js';
import { checkInitRestart, checkResizePolicy, checkRestart } from './pod-container-restarts.js';
import { checkEnv, checkEnvFrom } from './pod-environment.js';
import { checkEnum, checkLabel, type Errors, isSimplePortName, type PodScope } from './pod-field-rules.js';
import { checkVolumeDevices, checkVolumeMounts } from './pod-mounts.js';
import type { Path } from './pod-path.js';
import { checkLifecycle, checkProbes } from './pod-probes.js';
import { checkContainerResources } from './pod-resources.js';
import { checkSecurityContext } from './pod-security.js';

const MESSAGE_POLICIES: readonly string[] = ['FallbackToLogsOnError', 'File'];
const PULL_POLICIES: readonly string[] = ['Always', 'IfNotPresent', 'Never'];
const PROTOCOLS: readonly string[] = ['SCTP', 'TCP', 'UDP'];

function checkPortName(errors: Errors, path: Path, ports: readonly Input<IContainerPort>[], i: number): void {
  const { name = '' } = ports[i]!;
  const messages = portName(name);
  if (messages.length > 0) pushInvalid(errors, path.index(i).child('name'), name, messages);
  else if (ports.findIndex((port) => port.name === name) < i) errors.push(duplicate(path.index(i).child('name'), name));
}

const isPort = (port: number) => port > 0 && port <= 65535;

function isOrdinaryPort(ports: readonly Input<IContainerPort>[], i: number): boolean {
  const { name, containerPort = 0, hostPort, protocol = '' } = ports[i]!;
  if (!isPort(containerPort) || (hostPort && !isPort(hostPort)) || !PROTOCOLS.includes(protocol)) return false;
  if (!name) return true;
  for (let j = 0; j < i; j++) if (ports[j]!.name === name) return false;
  return isSimplePortName(name);
}

function checkPort(errors: Errors, path: Path, port: Input<IContainerPort>): void {
  if (!port.containerPort) errors.push(required(path.child('containerPort')));
  else pushInvalid(errors, path.child('containerPort'), port.containerPort, portNumber(port.containerPort));
  if (port.hostPort) pushInvalid(errors, path.child('hostPort'), port.hostPort, portNumber(port.hostPort));
  checkEnum(errors, path, 'protocol', port.protocol, PROTOCOLS);
}

function checkPorts(errors: Errors, container: Path, ports: readonly Input<IContainerPort>[]): void {
  for (let i = 0; i < ports.length; i++) {
    if (isOrdinaryPort(ports, i)) continue;
    if (ports[i]!.name) checkPortName(errors, container.child('ports'), ports, i);
    checkPort(errors, container.child('ports').index(i), ports[i]!);
  }
}

/** Host ports must be unique across the given containers. */
function checkHostPorts(errors: Errors, list: Path, containers: readonly Input<IContainer>[]): void {
  let seen: Set<string> | undefined;
  for (let c = 0; c < containers.length; c++) {
    const ports = containers[c]!.ports ?? [];
    for (let i = 0; i < ports.length; i++) {
      const { hostPort, hostIP = '', protocol } = ports[i]!;
      if (!hostPort) continue;
      const key = `${protocol}/${hostIP}/${hostPort}`;
      seen ??= new Set();
      if (seen.has(key)) errors.push(duplicate(list.index(c).child('ports').index(i).child('hostPort'), key));
      seen.add(key);
    }
  }
}

/** The rules common to all kinds of containers. */
function checkCommon(errors: Errors, path: Path, container: Input<IContainer>, scope: PodScope): void {
  if (!container.name) errors.push(required(path.child('name')));
  else checkLabel(errors, path, 'name', container.name);
  if (!container.image) errors.push(required(path.child('image')));
  checkEnum(errors, path, 'terminationMessagePolicy', container.terminationMessagePolicy, MESSAGE_POLICIES);
  if (container.ports) checkPorts(errors, path, container.ports);
  if (container.env) checkEnv(errors, path, container.env);
  if (container.envFrom) checkEnvFrom(errors, path, container.envFrom);
  if (container.volumeMounts) checkVolumeMounts(errors, path, container, scope);
  if (container.volumeDevices) checkVolumeDevices(errors, path, container, scope);
  checkEnum(errors, path, 'imagePullPolicy', container.imagePullPolicy, PULL_POLICIES);
  if (container.resources) checkContainerResources(errors, path.child('resources'), container.resources, scope);
  if (container.resizePolicy) {
    checkResizePolicy(errors, path.child('resizePolicy'), container.resizePolicy, scope.restartPolicy);
  }
  if (container.securityContext) {
    checkSecurityContext(errors, path.child('securityContext'), container.securityContext, scope.hostUsers);
  }
}

function isNameTaken(containers: readonly Input<IContainer>[], i: number): boolean {
  const { name = '' } = containers[i]!;
  for (let j = 0; j < i; j++) if ((containers[j]!.name ?? '') === name) return true;
  return false;
}

export function checkContainers(
  errors: Errors,
  path: Path,
  containers: readonly Input<IContainer>[] | undefined,
  scope: PodScope,
): void {
  if (!containers?.length) return void errors.push(required(path));
  for (let i = 0; i < containers.length; i++) {
    const container = containers[i]!;
    const at = path.index(i);
    checkCommon(errors, at, container, scope);
    if (isNameTaken(containers, i)) errors.push(duplicate(at.child('name'), container.name ?? ''));
    if (container.lifecycle) checkLifecycle(errors, at, container, scope.gracePeriod);
    checkProbes(errors, at, container, scope.gracePeriod);
    if (container.restartPolicy !== undefined || container.restartPolicyRules) checkRestart(errors, at, container);
  }
  checkHostPorts(errors, path, containers);
}

const SIDECAR_ONLY = ['lifecycle', 'livenessProbe', 'readinessProbe', 'startupProbe'] as const;

function checkSidecar(errors: Errors, path: Path, container: Input<IContainer>, scope: PodScope): void {
  if (container.restartPolicy === 'Always') {
    if (container.lifecycle) checkLifecycle(errors, path, container, scope.gracePeriod);
    checkProbes(errors, path, container, scope.gracePeriod);
    return;
  }
  for (const field of SIDECAR_ONLY) {
    if (!container[field]) continue;
    errors.push(forbidden(path.child(field), 'may not be set for init containers without restartPolicy=Always'));
  }
  container.resizePolicy?.forEach(({ restartPolicy }, i) => {
    if (restartPolicy !== 'RestartContainer') return;
    const reason = "must not be set to 'RestartContainer' for non-sidecar initContainers";
    errors.push(invalid(path.child('resizePolicy').index(i).child('restartPolicy'), restartPolicy, reason));
  });
}

export function checkInitContainers(errors: Errors, path: Path, spec: Input<IPodSpec>, scope: PodScope): void {
  const containers = spec.initContainers ?? [];
  const names = new Set<string>((spec.containers ?? []).map(({ name = '' }) => name));
  containers.forEach((container, i) => {
    const at = path.index(i);
    checkCommon(errors, at, container, scope);
    checkInitRestart(errors, at, container);
    const { name = '' } = container;
    if (names.has(name)) errors.push(duplicate(at.child('name'), name));
    else if (name) names.add(name);
    checkHostPorts(errors, path, [container]);
    checkSidecar(errors, at, container, scope);
  });
}

const FORBIDDEN_IN_EPHEMERAL = [
  'ports',
  'resources',
  'resizePolicy',
  'restartPolicy',
  'restartPolicyRules',
  'livenessProbe',
  'readinessProbe',
  'startupProbe',
  'lifecycle',
] as const;
const NOT_IN_EPHEMERAL = 'cannot be set for an Ephemeral Container';

/** Defaulting gives every container a `resources` object, so an empty one counts as unset. */
function isSet(value: unknown, field: string): boolean {
  if (field === 'resources') return Object.keys(value ?? {}).length > 0;
  return Array.isArray(value) ? value.length > 0 : value !== undefined;
}

function checkEphemeralFields(errors: Errors, path: Path, container: Input<IEphemeralContainer>): void {
  for (const field of FORBIDDEN_IN_EPHEMERAL) {
    if (isSet(container[field], field)) errors.push(forbidden(path.child(field), NOT_IN_EPHEMERAL));
  }
  container.volumeMounts?.forEach(({ subPath, subPathExpr }, i) => {
    const mount = path.child('volumeMounts').index(i);
    if (subPath) errors.push(forbidden(mount.child('subPath'), NOT_IN_EPHEMERAL));
    if (subPathExpr) errors.push(forbidden(mount.child('subPathExpr'), NOT_IN_EPHEMERAL));
  });
}

export function checkEphemeralContainers(errors: Errors, path: Path, spec: Input<IPodSpec>, scope: PodScope): void {
  const others = new Set<string>(
    [...(spec.containers ?? []), ...(spec.initContainers ?? [])].map(({ name = '' }) => name),
  );
  const names = new Set(others);
  spec.ephemeralContainers?.forEach((container, i) => {
    const at = path.index(i);
    checkCommon(errors, at, container, scope);
    checkImageSpace(errors, at, container);
    const { name = '' } = container;
    if (names.has(name)) errors.push(duplicate(at.child('name'), name));
    else names.add(name);
    const target = container.targetContainerName;
    if (target && !others.has(target)) errors.push(notFound(at.child('targetContainerName'), target));
    checkEphemeralFields(errors, at, container);
  });
}

/** Applies only to pods, because existing templates may contain such images. */
export function checkImageSpace(errors: Errors, path: Path, container: Input<IContainer>): void {
  const image: string = container.image ?? '';
  if (trimSpace(image).length === image.length) return;
  errors.push(ratcheted(invalid(path.child('image'), image, 'must not have leading or trailing whitespace')));
}

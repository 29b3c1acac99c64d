/** Takes one container from spec to running: image, environment, mounts, create, start. Each step can be retried. */
import { parseIp } from '../../schemas/go/ip-address.js';
import type { Container, Pod } from '../../schemas/meta/object.js';
import { podCgroupParent } from '../cgroups/cgroup-parent.js';
import { type ContainerState, RuntimeError, type Sandbox } from '../containers/container-runtime.js';
import { simulatedLabels } from '../containers/simulated-container.js';
import { withSimulatedSecrets } from '../containers/simulated-secrets.js';
import { dnsOf } from '../network/resolv-conf.js';
import { VolumeError } from '../volumes/pod-volumes.js';
import { agentLimits } from '../agent-limits.js';
import { devicesOf } from './container-devices.js';
import { buildMounts } from './container-mounts.js';
import { containerSpec } from './container-spec.js';
import { qosOf } from './oom-score.js';
import { linkVariables } from './service-variables.js';
import { ContainerConfigError, environmentOf } from './environment.js';
import { fillVolumes } from './fill-volumes.js';
import { allocateDevices } from './granted-devices.js';
import { ensureImage } from './image-puller.js';
import { prepareImageVolumes } from './image-volumes.js';
import { fieldOf, resourceFieldOf } from './pod-fields.js';
import { type ContainerKind, isSidecar } from './pod-facts.js';
import { optionsOf } from './pod-options.js';
import { findPausedStatus } from './pod-pause.js';
import type { PodServices } from './pod-services.js';
import type { RestartBackOff } from './restart-back-off.js';
import { StartError } from './start-error.js';
import { findUnappliedSettings } from './unapplied-settings.js';
import { mountUndeclaredVolumes } from './undeclared-volumes.js';
import { stackOf } from '../../schemas/stacks/stack-labels.js';
import { volumePathsOf } from '../../schemas/stacks/undeclared-volumes.js';
import { waitForEarlierWriters } from './earlier-writers.js';
import { inheritVolumes, redirectReplicaMounts } from './inherited-volumes.js';
import { isSpare } from '../../schemas/kinds/pod/spares.js';

export interface StartRequest {
  readonly pod: Pod;
  readonly container: Container;
  readonly kind: ContainerKind;
  readonly attempt: number;
  readonly round: number;
  readonly sandbox: Sandbox;
  /** Returns the ID of an ephemeral container's target. Called after the image pull. Throws ContainerConfigError. */
  targetId(): string | undefined;
  readonly volumePaths: ReadonlyMap<string, string>;
  readonly backOff: RestartBackOff;
  /** The container's last instance, if this is a restart. */
  readonly previous?: ContainerState | undefined;
  /** Whether the container is still wanted. Called after the image pull, which can take minutes. */
  wanted(): boolean;
}

/**
 * Creates the container without starting it and returns its ID, or undefined if it is no longer wanted. Throws
 * StartError or RuntimeError `unavailable`.
 */
export async function createContainer(services: PodServices, order: StartRequest): Promise<string | undefined> {
  const { pod, container, kind, attempt, sandbox } = order;
  // A spare has pulled its images in advance, and must not wait for an unreachable registry to time out.
  const isPulled =
    container.imagePullPolicy === 'Always' &&
    kind !== 'ephemeral' &&
    isSpare(pod.metadata) &&
    services.allowsCachedImages?.();
  const wanted: Container = isPulled ? { ...container, imagePullPolicy: 'IfNotPresent' } : container;
  const image = await ensureImage(services, pod, wanted, order.backOff, order.previous);
  await prepareImageVolumes(services, order);
  const isNewInStack =
    !order.previous && kind !== 'ephemeral' && stackOf(pod) !== undefined && !findPausedStatus(pod, container.name);
  try {
    if (isNewInStack) await waitForEarlierWriters(services, order, image);
    if (!order.wanted()) return undefined;
    const environment = await environmentFor(services, order);
    const mounts = await buildMounts(services, order, environment);
    if (isNewInStack && !(await inheritVolumes(services, order, volumePathsOf(image.volumes), mounts)))
      return undefined;
    if (stackOf(pod) !== undefined) await redirectReplicaMounts(services, order, mounts);
    const options = optionsOf(pod, container);
    // A stack's Jobs lack the option, and adding it would run them again.
    if (options.keepUndeclaredVolumes ?? (kind === 'main' && stackOf(pod) !== undefined))
      mounts.push(...(await mountUndeclaredVolumes(services, order, image, mounts)));
    const granted = await allocateDevices(services, order);
    const spec = containerSpec(pod, container, {
      kind,
      attempt,
      round: order.round,
      sandboxAttempt: sandbox.attempt,
      image,
      environment: new Map([...granted.env, ...environment]),
      mounts: [...mounts, ...granted.mounts],
      devices: [...devicesOf(order), ...granted.devices],
      cdiDevices: granted.cdi,
      nodeMemoryBytes: services.machine.memoryBytes,
      seccompDefault: services.machine.seccompDefault,
      hasSeLinux: services.machine.hasSeLinux,
      cgroupParent: podCgroupParent(services.machine.cgroupDriver, qosOf(pod), pod.metadata.uid),
      targetId: order.targetId(),
    });
    await fillVolumes(services, order, options.fillVolumes ?? [], image, mounts);
    const dns = options.dockerDns && { loopbackDnsServer: await dnsServerOf(services, pod) };
    const labels = { ...spec.labels, ...simulatedLabels(pod, isSidecar(container)) };
    const warn = (reason: string, message: string) => services.event(pod, 'Warning', reason, message, container.name);
    const onWarning = (message: string) => warn('ContainerRuntimeWarning', message);
    const id = await services.runtime.createContainer(sandbox.id, { ...spec, ...dns, labels }, onWarning);
    for (const { reason, message } of findUnappliedSettings(pod, container, spec.resources, services.machine))
      warn(reason, message);
    services.event(pod, 'Normal', 'Created', 'Container created', container.name);
    return id;
  } catch (error) {
    throw asStartError(error, 'CreateContainerError');
  }
}

/** Throws StartError `RunContainerError`, RuntimeError `unavailable`. */
export async function startContainer(services: PodServices, order: StartRequest, id: string): Promise<void> {
  try {
    await services.runtime.startContainer(id);
  } catch (error) {
    if (error instanceof RuntimeError && error.kind === 'unavailable') throw error;
    throw new StartError('RunContainerError', (error as Error).message, undefined);
  }
  services.event(order.pod, 'Normal', 'Started', 'Container started', order.container.name);
}

async function dnsServerOf({ volumes, clusterDns }: PodServices, pod: Pod): Promise<string | undefined> {
  const { servers } = dnsOf(pod, await volumes.hostDns(), clusterDns);
  return servers.find((server) => parseIp(server)?.family === 'IPv4');
}

function asStartError(error: unknown, otherwise: string): Error {
  if (error instanceof RuntimeError && error.kind === 'unavailable') return error;
  const { message } = error as Error;
  const config = error instanceof ContainerConfigError || error instanceof VolumeError;
  return new StartError(config ? 'CreateContainerConfigError' : otherwise, message, agentLimits.backOffMs / 2);
}

export async function environmentFor(
  services: PodServices,
  { pod, container, sandbox }: Pick<StartRequest, 'pod' | 'container' | 'sandbox'>,
): Promise<Map<string, string>> {
  const namespace = pod.metadata.namespace ?? '';
  const { hostIPs, allocatable } = services.machine;
  const podIPs = pod.spec.hostNetwork ? hostIPs : sandbox.ips;
  const facts = { nodeName: services.nodeName, hostIPs, podIPs, allocatable };
  const isSimulated = services.machine.runtimeName === 'simulated';
  return environmentOf(pod, isSimulated ? withSimulatedSecrets(pod, container) : container, {
    configMap: (name) => services.config.configMap(namespace, name),
    secret: (name) => services.config.secret(namespace, name),
    file: (volume, path) => services.volumes.readVolume(pod, volume, path, agentLimits.variableFileBytesMax),
    fieldRef: (path) => fieldOf(pod, path, facts),
    resourceFieldRef: (ref) => resourceFieldOf(pod, container.name, ref, facts),
    apiService: services.apiService,
    links: linkVariables(pod, await services.config.services()),
  });
}

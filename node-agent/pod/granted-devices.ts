/** Collects a container's devices: those of its pod's ResourceClaims, and those from the node's device plugins. */
import { isClaimedResource, usesClaims } from '../../schemas/kinds/devices/claims-of-pod.js';
import { isExtendedResource } from '../../schemas/kinds/resource-names.js';
import type { Pod } from '../../schemas/meta/object.js';
import { valueOf } from '../../schemas/meta/quantity.js';
import type { Device, Mount } from '../containers/container-runtime.js';
import type { StartRequest } from './container-starter.js';
import { isSidecar } from './pod-facts.js';
import type { PodServices } from './pod-services.js';

export interface GrantedDevices {
  readonly env: readonly (readonly [string, string])[];
  readonly mounts: readonly Mount[];
  readonly devices: readonly Device[];
  readonly cdi: readonly string[];
}

const NONE: GrantedDevices = { env: [], mounts: [], devices: [], cdi: [] };

type DeviceOrder = Pick<StartRequest, 'pod' | 'container' | 'kind'>;

/** Has the drivers prepare the pod's claims. Idempotent. A failure is recorded as an Event and thrown. */
export async function prepareClaims(services: PodServices, pod: Pod): Promise<void> {
  try {
    await services.claims.prepare(pod);
  } catch (error) {
    const message = `Failed to prepare dynamic resources: ${(error as Error).message}`;
    services.event(pod, 'Warning', 'FailedPrepareDynamicResources', message);
    throw error;
  }
}

/** Throws if the devices are not available at present. */
export async function allocateDevices(services: PodServices, order: DeviceOrder): Promise<GrantedDevices> {
  const { pod, container } = order;
  const granted = await fromPlugins(services, order);
  if (!usesClaims(pod) && !services.claims.isInUse) return granted;
  await prepareClaims(services, pod); // The sandbox may have been adopted.
  const claimed = await services.claims.devicesOf(pod.metadata.uid, container.name);
  const cdi = claimed.flatMap(({ devices }) => devices.flatMap((device) => device.cdi));
  return { ...granted, cdi: [...new Set([...granted.cdi, ...cdi])] };
}

/** Throws DeviceError and GrpcError. */
async function fromPlugins({ devices }: PodServices, { pod, container, kind }: DeviceOrder): Promise<GrantedDevices> {
  const extended = Object.entries(container.resources?.limits ?? {}).filter(
    ([name]) => isExtendedResource(name) && !isClaimedResource(pod, name),
  );
  const plugins = extended.length > 0 ? devices?.() : undefined;
  if (!plugins) return NONE;
  const granted = await plugins.grant({
    pod: pod.metadata.uid,
    container: container.name,
    isReusable: kind === 'init' && !isSidecar(container),
    amounts: Object.fromEntries(extended.map(([name, amount]) => [name, valueOf(amount)])),
  });
  return {
    env: granted.flatMap(({ env }) => Object.entries(env)),
    mounts: granted.flatMap(({ mounts }) => mounts),
    devices: granted.flatMap((each) => each.devices),
    cdi: granted.flatMap(({ cdi }) => cdi),
  };
}

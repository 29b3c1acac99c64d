/** Allocates a container's devices from the node's device plugins. */
import { isExtendedResource } from '../../schemas/kinds/resource-names.js';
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

/** Throws DeviceError and GrpcError. */
export async function allocateDevices(
  { devices }: PodServices,
  { pod, container, kind }: Pick<StartRequest, 'pod' | 'container' | 'kind'>,
): Promise<GrantedDevices> {
  const extended = Object.entries(container.resources?.limits ?? {}).filter(([name]) => isExtendedResource(name));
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

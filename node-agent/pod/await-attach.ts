/** Holds back a created container until a client has attached, as `docker run` does. CRI cannot attach that early. */
import { sleep } from '../../runtime/process/clock.js';
import { AWAIT_ATTACH, WAITING_FOR_ATTACH } from '../../schemas/stacks/one-off.js';
import type { StartRequest } from './container-starter.js';
import type { PodServices } from './pod-services.js';

interface HeldContainer {
  readonly id: string;
  readonly release: () => void;
}

const POLL_MS = 100;
/** By the pod's UID and the container's name. */
const held = new Map<string, HeldContainer>();

export const findHeld = (uid: string, container: string): HeldContainer | undefined => held.get(`${uid} ${container}`);

export const awaitsAttach = ({ machine }: PodServices, { pod, container }: StartRequest): boolean =>
  pod.metadata.annotations?.[AWAIT_ATTACH] === 'true' &&
  container.name === pod.spec.containers[0]!.name &&
  machine.runtimeName === 'docker';

/** Returns false if the container is no longer wanted. */
export async function untilAttached(services: PodServices, order: StartRequest, id: string): Promise<boolean> {
  const { pod, container } = order;
  const key = `${pod.metadata.uid} ${container.name}`;
  held.set(key, { id, release: () => held.delete(key) });
  services.event(pod, 'Normal', WAITING_FOR_ATTACH, 'Waiting for a client to attach', container.name);
  while (held.has(key) && order.wanted()) await sleep(services.clock, POLL_MS);
  held.delete(key);
  return order.wanted();
}

/**
 * The node resources that one pod occupies: requests, host ports and directories. They are also stored in a sandbox
 * label, for agents that no longer know the pod. Pure.
 */
import { type Amounts, hostPortsOf, podRequests } from '../../schemas/kinds/pod/pod-requests.js';
import type { Pod } from '../../schemas/meta/object.js';
import { writableStorageOf } from '../../schemas/kinds/pod/writable-storage.js';

export interface PodFootprint {
  readonly amounts: Amounts;
  /** `protocol/port/ip`, so that the ports of two pods can be compared. */
  readonly ports: readonly string[];
  /** Shared storage that the pod writes to: host directories, and claims as `namespace/name`. */
  readonly folders: readonly string[];
}

export function footprintOf(pod: Pod): PodFootprint {
  return { amounts: podRequests(pod.spec), ports: portsOf(pod), folders: writableStorageOf(pod) };
}

export const portsOf = (pod: Pod): string[] =>
  hostPortsOf(pod.spec).map(({ protocol, port, ip }) => `${protocol}/${port}/${ip}`);

export const serializeFootprint = (pod: Pod): string => JSON.stringify(footprintOf(pod));

/** Returns undefined if the label is missing or invalid. */
export function parseFootprint(text: string | undefined): PodFootprint | undefined {
  if (!text) return undefined;
  try {
    const { amounts, ports, folders } = JSON.parse(text) as Partial<PodFootprint>;
    return amounts && Array.isArray(ports) && Array.isArray(folders) ? { amounts, ports, folders } : undefined;
  } catch {
    return undefined;
  }
}

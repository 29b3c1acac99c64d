/** Reads a container's usage from a CRI runtime. */
import type { ContainerUsage } from '../containers/container-runtime.js';
import { type CriClient, isKind } from './cri-client.js';
import { cri } from './methods.js';

/** containerd 1.6 fails for a container that is not running. */
async function statsOf(client: CriClient, id: string) {
  const found = await client
    .find(cri.stats, { id })
    .catch((error: Error) => (isKind(error, 'invalid') ? undefined : Promise.reject(error)));
  return found?.stats ?? {};
}

/** containerd measures the writable layer every ten seconds. */
export const layerBytesOf = async (client: CriClient, id: string): Promise<number> =>
  (await statsOf(client, id)).writableLayer?.usedBytes?.value ?? 0;

/** Undefined unless the container is running. */
export async function usageOf(client: CriClient, id: string): Promise<ContainerUsage | undefined> {
  const { cpu, memory, swap } = await statsOf(client, id);
  if (!cpu && !memory) return undefined;
  const usage = {
    cpuSeconds: (cpu?.nanoseconds?.value ?? 0) / 1e9,
    memoryBytes: memory?.usageBytes?.value ?? 0,
    workingSetBytes: memory?.workingSetBytes?.value ?? 0,
    rssBytes: memory?.rssBytes?.value ?? 0,
    swapBytes: swap?.usageBytes?.value ?? 0,
  };
  return { usage, network: [] };
}

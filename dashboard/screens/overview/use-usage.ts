/** Measured usage, as `kubectl top` reports it. */
import { DISK_AVAILABLE, DISK_CAPACITY } from '../../../schemas/kinds/autoscaling/disk-annotations.js';
import type { DiskSpace } from '../../../schemas/messages/node-usage.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { milliOf, valueOf } from '../../../schemas/meta/quantity.js';
import type { ResourceAmounts } from '../../../schemas/windows/node-sums.js';
import { request } from '../../api/request.js';
import { type Live, useLive } from '../../data/live.js';
import { resourcePath } from '../../data/resource.js';
import { poll } from '../../data/use-json.js';

export interface Usage extends Pick<ResourceAmounts, 'cpuMillis' | 'memoryBytes'> {
  readonly name: string;
  /** Undefined for a container, and for a node that reports no disk. */
  readonly disk: DiskSpace | undefined;
}

const REFRESH_MS = 15_000;

function usagesOf(item: KubeObject): Usage[] {
  const { name, annotations = {} } = item.metadata;
  const disk = {
    availableBytes: Number(annotations[DISK_AVAILABLE]),
    capacityBytes: Number(annotations[DISK_CAPACITY]),
  };
  const measured: { usage: { cpu: string; memory: string } }[] = item['containers'] ?? [item];
  return measured.map(({ usage }) => ({
    name,
    cpuMillis: milliOf(usage.cpu),
    memoryBytes: valueOf(usage.memory),
    disk: disk.capacityBytes > 0 ? disk : undefined,
  }));
}

/** Returns the usage of each node, or of each container in `namespaces`, which is empty for all. */
export function useUsage(plural: 'nodes' | 'pods' | undefined, namespaces: readonly string[]): Live<Usage[]> {
  const scopes = plural === 'pods' && namespaces.length > 0 ? namespaces : [undefined];
  return useLive<Usage[]>(plural && `usage ${plural} ${scopes.join()}`, (publisher) => {
    const list = async (namespace: string | undefined): Promise<Usage[]> => {
      const path = resourcePath({ group: 'metrics.k8s.io', version: 'v1beta1', plural: plural! }, namespace);
      return (await request<{ items: KubeObject[] }>(path, { signal: publisher.signal })).items.flatMap(usagesOf);
    };
    poll(publisher, async () => (await Promise.all(scopes.map(list))).flat(), REFRESH_MS);
  });
}

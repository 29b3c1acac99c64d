/** A quota on cpu or memory requires every container to specify that resource. */
import type { Pod } from '../../meta/object.js';
import { isPodLevelResource, type Requirements } from '../pod/pod-resource-defaults.js';

const DEMANDED: Readonly<Record<string, readonly [keyof Requirements, string]>> = {
  cpu: ['requests', 'cpu'],
  memory: ['requests', 'memory'],
  'requests.cpu': ['requests', 'cpu'],
  'requests.memory': ['requests', 'memory'],
  'limits.cpu': ['limits', 'cpu'],
  'limits.memory': ['limits', 'memory'],
};

/**
 * Returns Kubernetes' message if a container omits a resource, otherwise undefined. `limited` lists the resources that
 * a quota limits.
 */
export function findMissingResources({ spec }: Pod, limited: readonly string[]): string | undefined {
  if (hasPodLevelResources(spec.resources)) return undefined;
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  const missing = [...limited].sort().flatMap((name) => {
    const [which, resource] = DEMANDED[name] ?? [];
    if (!which || !resource) return [];
    const silent = containers.filter(({ resources }) => (resources as Requirements)?.[which]?.[resource] === undefined);
    const names = [...new Set(silent.map((container) => container.name))].sort();
    return names.length > 0 ? [`${name} for: ${names.join(',')}`] : [];
  });
  return missing.length > 0 ? `must specify ${missing.join('; ')}` : undefined;
}

const hasPodLevelResources = ({ requests, limits }: Requirements = {}): boolean =>
  Object.keys({ ...requests, ...limits }).some(isPodLevelResource);

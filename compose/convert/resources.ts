/** Limits and reservations of CPU, memory and GPUs. */
import type { Container } from '../../schemas/meta/object.js';
import { quantityOfBytes, quantityOfMilli } from '../../schemas/meta/quantity.js';
import type { Bytes, KeyPath, Resources } from '../project.js';
import type { ServiceScope } from './scope.js';

/** Docker's default. */
const CPU_PERIOD_MICROS = 100_000;

type DeviceRequests = NonNullable<Resources['devices']>;

/** Zero and negative amounts mean no limit. */
export function bytesQuantity(bytes: Bytes | undefined): string | undefined {
  const count = Math.min(Number(bytes), Number.MAX_SAFE_INTEGER);
  return count > 0 ? quantityOfBytes(count) : undefined;
}

const cpuQuantity = (cpus = 0): string | undefined =>
  cpus > 0 ? quantityOfMilli(Math.min(Math.max(1, Math.round(cpus * 1_000)), Number.MAX_SAFE_INTEGER)) : undefined;

function gpuCount({ notices }: ServiceScope, requests: DeviceRequests | undefined, path: KeyPath): number {
  return (requests ?? []).reduce((sum, { driver = 'nvidia', capabilities = ['gpu'], count = -1 }, i) => {
    if (driver !== 'nvidia') notices.refuse('device-request', [...path, i, 'driver'], `the driver ${String(driver)}`);
    else if (capabilities.includes('tpu')) notices.refuse('device-request', [...path, i, 'capabilities'], 'a TPU');
    else if (count < 0) notices.warn('one-gpu', [...path, i]);
    return sum + (count < 0 ? 1 : count);
  }, 0);
}

export function resourcesOf(scope: ServiceScope): Container['resources'] {
  const { service, at } = scope;
  const { limits = {}, reservations = {} } = service.deploy?.resources ?? {};
  const quota = Number(service.cpu_quota ?? 0) / Number(service.cpu_period ?? CPU_PERIOD_MICROS);
  const cpu = cpuQuantity(limits.cpus ?? service.cpus ?? quota);
  const memory = bytesQuantity(limits.memory ?? service.mem_limit);
  const gpus =
    gpuCount(scope, service.gpus as DeviceRequests | undefined, at('gpus')) +
    gpuCount(scope, reservations.devices, at('deploy', 'resources', 'reservations', 'devices'));
  const present = (amounts: Record<string, string | undefined>) => {
    const entries = Object.entries(amounts).filter((entry): entry is [string, string] => entry[1] !== undefined);
    return entries.length > 0 ? Object.fromEntries(entries) : undefined;
  };
  const resources = {
    limits: present({ cpu, memory, 'nvidia.com/gpu': gpus > 0 ? String(gpus) : undefined }),
    // A missing request would default to the limit, and limits that add up to more than the node has are common.
    requests: present({
      cpu: cpuQuantity(reservations.cpus) ?? (cpu && '0'),
      memory: bytesQuantity(reservations.memory ?? service.mem_reservation) ?? (memory && '0'),
    }),
  };
  return resources.limits || resources.requests ? resources : undefined;
}

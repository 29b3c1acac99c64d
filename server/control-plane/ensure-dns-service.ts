/**
 * Creates the kube-dns Service. In an upgraded cluster, another Service may already have its address; DNS still answers
 * there, and a warning is logged.
 */
import type { Draft } from '../../runtime/writes/resource-client.js';
import type { Logger } from '../../runtime/process/logger.js';
import { dnsServiceObjects } from '../../schemas/kinds/core/dns-service-objects.js';
import { apiServiceOf } from '../../schemas/addresses/service-ranges.js';

export async function ensureDnsService(
  logger: Logger,
  ensure: (objects: readonly Draft[]) => Promise<void>,
  serviceRange: string,
) {
  await ensure(dnsServiceObjects(apiServiceOf(serviceRange).host)).catch((error: Error) =>
    logger.warn({ error: error.message }, 'failed to create the Service kube-system/kube-dns'),
  );
}

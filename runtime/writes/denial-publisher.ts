/** Publishes a process's part of the access report in a ConfigMap. */
import { ACCESS_REPORT, type AccessReport } from '../../schemas/messages/access-report.js';
import type { Logger } from '../process/logger.js';
import type { ResourceClient } from './resource-client.js';

/** `process` distinguishes the processes of a cluster, and is '' if there is only one. */
export function createDenialPublisher(
  client: () => ResourceClient,
  process: string,
  logger: Logger,
): (report: AccessReport) => Promise<void> {
  const { namespace, labels, field } = ACCESS_REPORT;
  const name = nameFor(process);
  return async (report) => {
    const metadata = { name, namespace, labels };
    const patch = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { [field]: JSON.stringify(report) } };
    const message = { patchType: 'apply', force: true, patch, target: '', preconditions: {} } as const;
    try {
      await client().patch('configmaps', `${namespace}/${name}`, message);
    } catch (error) {
      // The next denial publishes again.
      logger.warn({ error: (error as Error).message }, 'failed to write the access report');
    }
  };
}

/** Derives the ConfigMap's name from an arbitrary process name. */
const nameFor = (process: string): string =>
  [ACCESS_REPORT.name, process.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-')].filter(Boolean).join('-').slice(0, 253);

/**
 * Determines since when CronJobs run in this cluster. An earlier release stored them without running them, so an
 * upgrade would otherwise start missed runs. The time is the creation time of the controller's ServiceAccount, which
 * also exists in Kubernetes and is created at the controller's first start.
 */
import type { ResourceClient } from '../../../../../../runtime/writes/resource-client.js';
import type { ControllerContext } from '../../../../../../runtime/reconcile/controller.js';
import type { View } from '../../../../../../runtime/views/view.js';
import { type CronJob, keyOf } from '../../../../../../schemas/meta/object.js';
import { parseTime } from '../../../../../../schemas/meta/time.js';
import { isAlreadyExists } from '../../../../../../actors/controllers/write-errors.js';

const NAMESPACE = 'kube-system';

export class FirstStart {
  #atMs: Promise<number> | undefined;

  constructor(private readonly account: string) {}

  /** Returns milliseconds since the epoch. At the first start, logs the existing CronJobs that now begin to run. */
  atMs(client: ResourceClient, { logger }: ControllerContext, cronJobs: View<CronJob>): Promise<number> {
    this.#atMs ??= this.#find(client, () => {
      const keys = [...cronJobs.all()].map(([key]) => key);
      const fields = { controller: this.account, count: keys.length, first: keys.slice(0, 10) };
      if (keys.length > 0)
        logger.info(fields, `existing ${cronJobs.type} were inactive until now and will run on schedule from now on`);
    }).catch((error: unknown) => {
      this.#atMs = undefined;
      throw error;
    });
    return this.#atMs;
  }

  async #find(client: ResourceClient, notify: () => void): Promise<number> {
    const stored = await client.read('serviceaccounts', keyOf(NAMESPACE, this.account));
    if (stored) return parseTime(stored.object.metadata.creationTimestamp);
    const metadata = { name: this.account, namespace: NAMESPACE };
    try {
      const made = await client.create('serviceaccounts', { apiVersion: 'v1', kind: 'ServiceAccount', metadata });
      notify();
      return parseTime(made.stored.object.metadata.creationTimestamp);
    } catch (error) {
      if (isAlreadyExists(error)) return this.#find(client, notify);
      throw error;
    }
  }
}

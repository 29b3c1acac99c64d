/** Does what a kubelet would do to the pods' status. Pods become ready, and those of a Job then succeed. */
import { type ClusterClient, ServerError } from '../../../../../client/cluster-client.js';
import type { KubeObject, Pod } from '../../../../../schemas/meta/object.js';

/** The default of Troupe's simulated nodes. Their annotations have no effect here. */
const JOB_MS = 1_000;
const MERGE_PATCH = 'application/merge-patch+json';
/** While a StatefulSet has it, RabbitMQ's operator retries a command in the pod, which cannot run here. */
const RABBITMQ_COMMAND = 'rabbitmq.com/createdAt';

const readiness = (status: string): object[] => [{ type: 'Ready', status }];

export class PodAdvancer {
  /** By UID. */
  readonly #startedMs = new Map<string, number>();

  constructor(private readonly client: ClusterClient) {}

  async advance(): Promise<void> {
    await this.#cancelCommands();
    for (const pod of (await this.client.get<{ items: Pod[] }>('/api/v1/pods')).items) {
      const status = this.#nextStatus(pod);
      if (!status) continue;
      await this.#patch(`/api/v1/namespaces/${pod.metadata.namespace}/pods/${pod.metadata.name}/status`, { status });
    }
  }

  #nextStatus({ metadata, status }: Pod): object | undefined {
    if (status?.phase === 'Pending') {
      this.#startedMs.set(metadata.uid, performance.now());
      return { phase: 'Running', podIP: `10.1.0.${this.#startedMs.size}`, conditions: readiness('True') };
    }
    const isOfJob = metadata.ownerReferences?.some(({ kind }) => kind === 'Job');
    if (status?.phase !== 'Running' || !isOfJob) return undefined;
    const isDone = performance.now() - this.#startedMs.get(metadata.uid)! >= JOB_MS;
    return isDone ? { phase: 'Succeeded', conditions: readiness('False') } : undefined;
  }

  async #cancelCommands(): Promise<void> {
    for (const { metadata } of (await this.client.get<{ items: KubeObject[] }>('/apis/apps/v1/statefulsets')).items) {
      if (!metadata.annotations?.[RABBITMQ_COMMAND]) continue;
      const where = `/apis/apps/v1/namespaces/${metadata.namespace}/statefulsets/${metadata.name}`;
      await this.#patch(where, { metadata: { annotations: { [RABBITMQ_COMMAND]: null } } });
    }
  }

  async #patch(where: string, body: object): Promise<void> {
    try {
      await this.client.json('PATCH', where, { contentType: MERGE_PATCH, body });
    } catch (error) {
      if (!(error instanceof ServerError) || error.status.code !== 404) throw error;
    }
  }
}

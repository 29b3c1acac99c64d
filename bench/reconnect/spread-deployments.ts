/** Numbered Deployments that each have as many pods as there are nodes, so that all nodes take part in a rollout. */
import type { Deployment, Node } from '../../schemas/meta/object.js';
import type { H2Connection } from '../load/h2-connection.js';
import { answerOf, post, put } from '../load/request.js';

const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';

export class SpreadDeployments {
  constructor(
    private readonly connection: H2Connection,
    private readonly replicas: number,
  ) {}

  async cordonExistingNodes(): Promise<void> {
    for (const {
      metadata: { name, labels },
      spec,
    } of await this.#list<Node>('/api/v1/nodes')) {
      const node = {
        apiVersion: 'v1',
        kind: 'Node',
        metadata: { name, labels },
        spec: { ...spec, unschedulable: true },
      };
      await put(this.connection, `/api/v1/nodes/${name}`, node);
    }
  }

  async create(number: number): Promise<void> {
    await post(this.connection, DEPLOYMENTS, this.#deployment(number, 'app:1'));
  }

  async update(number: number, image = 'app:2'): Promise<void> {
    await put(this.connection, `${DEPLOYMENTS}/app-${number}`, this.#deployment(number, image));
  }

  /** Counts the pods that have yet to be created, to become available or to go away. */
  async countUnfinished(): Promise<number> {
    let count = 0;
    for (const { metadata, status = {} } of await this.#list<Deployment>(DEPLOYMENTS)) {
      const { replicas = 0, updatedReplicas = 0, availableReplicas = 0, terminatingReplicas = 0 } = status;
      const updated = status.observedGeneration === metadata.generation ? updatedReplicas : 0;
      count +=
        Math.abs(this.replicas - Math.min(updated, availableReplicas)) + replicas - updated + terminatingReplicas;
    }
    return count;
  }

  async #list<T>(path: string): Promise<T[]> {
    return ((await answerOf(this.connection, path)) as { items: T[] }).items;
  }

  #deployment(number: number, image: string): object {
    const labels = { app: `app-${number}` };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'app', image }] } };
    const spec = { replicas: this.replicas, selector: { matchLabels: labels }, template };
    return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: labels.app }, spec };
  }
}

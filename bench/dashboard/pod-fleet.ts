/** Fills a cluster with pods that name their nodes, which spares controllers and the scheduler. The nodes run them. */
import { setTimeout as pause } from 'node:timers/promises';
import type { H2Connection } from '../load/h2-connection.js';
import { answerOf, post, remove } from '../load/request.js';

const PODS_PER_NAMESPACE = 1_000;
const IN_FLIGHT = 32;
const RUNNING_WITHIN_MS = 600_000;
const APPS = ['api', 'cart', 'checkout', 'mailer', 'search', 'web', 'worker'];

const namespaceOf = (index: number): string => `team-${Math.floor(index / PODS_PER_NAMESPACE)}`;
const podsOf = (index: number): string => `/api/v1/namespaces/${namespaceOf(index)}/pods`;
/** Like generated names, these are not in the order of creation. */
const nameOf = (index: number): string =>
  `${APPS[index % APPS.length]}-${(Math.imul(index, 2_654_435_761) >>> 0).toString(36)}`;

export class PodFleet {
  #oldest = 0;
  #next = 0;

  private constructor(
    private readonly connection: H2Connection,
    private readonly nodes: readonly string[],
  ) {}

  /** Resolves when no pod is pending. */
  static async fill(connection: H2Connection, count: number, say: (text: string) => void): Promise<PodFleet> {
    const { items } = (await answerOf(connection, '/api/v1/nodes')) as { items: { metadata: { name: string } }[] };
    const fleet = new PodFleet(
      connection,
      items.map(({ metadata }) => metadata.name),
    );
    while (fleet.#next < count) {
      const first = fleet.#next;
      const end = Math.min(count, first + PODS_PER_NAMESPACE);
      await fleet.#createNamespace();
      const work = async (): Promise<void> => {
        while (fleet.#next < end) await fleet.#createPod();
      };
      await Promise.all(Array.from({ length: IN_FLIGHT }, work));
      // The nodes must not fall far behind.
      if (end % (10 * PODS_PER_NAMESPACE) !== 0 && end < count) continue;
      await fleet.#waitUntilRunning();
      say(`${end} pods are running`);
    }
    return fleet;
  }

  /** The path of a pod that exists. */
  get newestPod(): string {
    return `${podsOf(this.#next - 1)}/${nameOf(this.#next - 1)}`;
  }

  /** Deletes the oldest pod, and creates a new one. */
  async replaceOne(): Promise<void> {
    const index = this.#oldest++;
    await remove(this.connection, `${podsOf(index)}/${nameOf(index)}`);
    if (this.#next % PODS_PER_NAMESPACE === 0) await this.#createNamespace();
    await this.#createPod();
  }

  async #createNamespace(): Promise<void> {
    const name = namespaceOf(this.#next);
    await post(this.connection, '/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    const account = `/api/v1/namespaces/${name}/serviceaccounts/default`;
    while (!(await answerOf(this.connection, account).catch(() => false))) await pause(20);
  }

  async #createPod(): Promise<void> {
    const index = this.#next++;
    const app = APPS[index % APPS.length]!;
    const container = {
      name: app,
      image: `registry.example.com/${app}:1.4.2`,
      ports: [{ name: 'http', containerPort: 8080 }],
      env: [{ name: 'LOG_LEVEL', value: 'info' }],
      resources: { requests: { cpu: '10m', memory: '16Mi' } },
    };
    const spec = { nodeName: this.nodes[index % this.nodes.length], containers: [container] };
    const metadata = { name: nameOf(index), labels: { app, tier: 'backend' } };
    await post(this.connection, podsOf(index), { apiVersion: 'v1', kind: 'Pod', metadata, spec });
  }

  async #waitUntilRunning(): Promise<void> {
    const pending = '/api/v1/pods?limit=1&fieldSelector=status.phase%3DPending';
    const endMs = performance.now() + RUNNING_WITHIN_MS;
    while (((await answerOf(this.connection, pending)) as { items: unknown[] }).items.length > 0) {
      if (performance.now() > endMs) throw new Error('some pods are still pending');
      await pause(500);
    }
  }
}

/** What the users of a simulated namespace for three sites can do and expect. */
import { placementDefinitions } from '../../../schemas/federation/placement-definitions.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import type { Deployment, KubeObject, Node, Pod } from '../../../schemas/meta/object.js';
import { siteDefinition } from '../../../schemas/sites/site-definition.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import { ApiClient } from '../api-client.js';
import { Cluster } from '../cluster.js';
import type { World } from '../../../simulator/world/world.js';
import { SiteMachine } from './site-machine.js';

const SITES = ['a', 'b', 'c'];
export const DEPLOYMENTS = '/apis/apps/v1/namespaces/shop/deployments';
/** Longer than a silent node takes to become NotReady. */
export const DEADLINE_SECONDS = 240;
const STEP_MS = 2_000;
const PATIENCE_MS = 900_000;

const containersOf = (image: string) => ({ containers: [{ name: 'web', image }] });

export class CopiesStory {
  readonly cluster: Cluster;
  readonly faults = new Map<string, number>();
  readonly #client: ApiClient;

  constructor(private readonly world: World) {
    this.cluster = new Cluster(world);
    this.#client = new ApiClient(this.cluster, 'story');
  }

  /** Returns the machine of the site b. Each node has the name of its site. */
  async start(): Promise<SiteMachine> {
    this.cluster.begin();
    const machines = SITES.map((name) => new SiteMachine(name, this.cluster, { cpuCores: 4, rate: 1 }));
    for (const machine of machines) machine.startAgent();
    for (const { metadata, ...definition } of [siteDefinition, ...placementDefinitions])
      await this.write('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
        ...definition,
        metadata: { name: metadata.name },
      });
    const troupe = (kind: string, name: string) => ({ apiVersion: 'troupe.dev/v1', kind, metadata: { name } });
    for (const name of SITES) {
      await this.write('POST', '/apis/troupe.dev/v1/sites', troupe('Site', name));
      await this.write('PATCH', `/api/v1/nodes/${name}`, { metadata: { labels: { [SITE_LABEL]: name } } });
    }
    await this.write('POST', '/api/v1/namespaces', {
      metadata: { name: 'shop', labels: { 'troupe.dev/federated': 'sites' } },
    });
    const labels = { app: 'web' };
    const template = { metadata: { labels }, spec: containersOf('1') };
    const spec = { selector: { matchLabels: labels }, template, progressDeadlineSeconds: DEADLINE_SECONDS };
    await this.write('POST', DEPLOYMENTS, { metadata: { name: 'web' }, spec });
    await this.write('POST', '/apis/troupe.dev/v1/namespaces/shop/placements', {
      ...troupe('Placement', 'default'),
      spec: { sites: {}, rollout: { stagesBy: SITE_LABEL } },
    });
    return machines[1]!;
  }

  async setImage(image: string): Promise<void> {
    await this.write('PATCH', `${DEPLOYMENTS}/web`, { spec: { template: { spec: containersOf(image) } } });
    this.mayCrash(image);
  }

  mayCrash(step: string): void {
    const random = this.world.random(`crash before ${step}`);
    if (!random.chance(0.6)) return;
    this.count('control plane crash');
    this.cluster.arm(random.pick(['before commit', 'in commit', 'before answer'] as const), random.pick([1, 2, 4, 8]));
  }

  sleep(ms: number): Promise<void> {
    return this.#client.sleep(ms);
  }

  all(type: string): KubeObject[] {
    return Array.from(this.cluster.auditor.history.current(type).values(), ({ object }) => object as KubeObject);
  }

  pods(): Pod[] {
    return this.all('pods') as Pod[];
  }

  /** The images of the pods that were running when their nodes last reported. */
  images(): string {
    const running = this.pods().filter(({ status }) => status?.phase === 'Running');
    return running
      .map(({ spec }) => `${spec.nodeName}=${spec.containers[0]!.image}`)
      .sort()
      .join(' ');
  }

  deployment(name: string): Deployment {
    return this.cluster.auditor.history.current('deployments.apps').get(`shop/${name}`)!.object as Deployment;
  }

  reason({ status } = this.deployment('web')): string | undefined {
    return conditionOf(status?.conditions, 'Progressing')?.reason;
  }

  isRolledOut({ metadata, status } = this.deployment('web')): boolean {
    return status?.observedGeneration === metadata.generation && this.reason() === 'NewReplicaSetAvailable';
  }

  isReady(node: string): boolean {
    const { status } = this.cluster.auditor.history.current('nodes').get(node)!.object as Node;
    return conditionOf(status?.conditions, 'Ready')?.status === 'True';
  }

  expect(rule: string, holds: boolean): void {
    if (!holds) this.world.broken(rule, `running: ${this.images()}`);
  }

  async until(rule: string, holds: () => boolean): Promise<void> {
    for (const endMs = this.world.elapsedMs + PATIENCE_MS; !holds(); await this.sleep(STEP_MS)) {
      const isOwn = ({ metadata, spec }: Pod) => !spec.nodeName || spec.nodeName === metadata.labels?.[SITE_LABEL];
      this.expect("each pod is a copy's, and runs in its site", this.pods().every(isOwn));
      if (this.world.elapsedMs > endMs) return this.expect(rule, false);
    }
  }

  remove(path: string): Promise<void> {
    return this.write('DELETE', path, { propagationPolicy: 'Background' });
  }

  /** Returns the status code of the first answer that is no server error. */
  async attempt(method: 'POST' | 'DELETE', path: string, body?: object): Promise<number> {
    for (let attempt = 0; attempt < 100; attempt++, await this.sleep(500)) {
      const answer = await this.#client.request(method, path, body);
      if (answer.kind === 'answered' && answer.code < 500) return answer.code;
    }
    throw new Error(`failed to ${method} ${path}`);
  }

  /** Retries until the control plane serves the path. An earlier attempt may have succeeded without an answer. */
  async write(method: 'POST' | 'PATCH' | 'DELETE', path: string, body: object): Promise<void> {
    const contentType = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    for (let attempt = 0; attempt < 100; attempt++, await this.sleep(500)) {
      const answer = await this.#client.request(method, path, body, contentType);
      const repeated = { POST: attempt > 0 && 409, PATCH: false, DELETE: 404 }[method];
      if (answer.kind === 'answered' && (answer.code < 300 || answer.code === repeated)) return;
    }
    throw new Error(`failed to ${method} ${path}`);
  }

  count(fault: string): void {
    this.faults.set(fault, (this.faults.get(fault) ?? 0) + 1);
    this.world.trace.add(`fault: ${fault}`);
  }
}

/**
 * Simulates a Placement that rolls a Deployment out to three sites, one after the other. The second loses its link
 * before one rollout and during another, and the control plane crashes at any point.
 */
// The product imports these on first use, which would take real time in the middle of a run.
import '../../../features/federation/controller/sites/site-placer.js';
import '../../../features/federation/controller/hub.js';
import '../../../schemas/federation/validate-placement.js';
import { placementDefinitions } from '../../../schemas/federation/placement-definitions.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import type { Deployment, Node, Pod } from '../../../schemas/meta/object.js';
import { siteDefinition } from '../../../schemas/sites/site-definition.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import { ApiClient } from '../api-client.js';
import { Cluster } from '../cluster.js';
import type { SeedReport } from '../simulation-kinds.js';
import { World } from '../../../simulator/world/world.js';
import { SiteMachine } from './site-machine.js';

const SITES = ['a', 'b', 'c'];
const DEPLOYMENTS = '/apis/apps/v1/namespaces/shop/deployments';
/** Longer than a silent node takes to become NotReady. */
const DEADLINE_SECONDS = 240;
const STEP_MS = 2_000;
const PATIENCE_MS = 900_000;

const containersOf = (image: string) => ({ containers: [{ name: 'web', image }] });

export async function runCopiesSimulation(seed: number): Promise<SeedReport> {
  const world = new World(seed);
  const story = new CopiesStory(world);
  const fail = (error: unknown) => world.fail(error instanceof Error ? error : new Error(String(error)));
  let isOver = false;
  process.on('unhandledRejection', fail);
  story.run().then(() => (isOver = true), fail);
  await world.run(() => isOver);
  process.off('unhandledRejection', fail);
  if (!world.failure && !isOver) world.broken('the simulation makes progress', 'nothing is left to do');
  const [{ steps, elapsedMs: virtualMs, failure, trace }, { faults, cluster }] = [world, story];
  const commits = cluster.auditor.history.count;
  return { seed, commits, faults, steps, virtualMs, digest: trace.digest(), failure, lastLines: trace.lines };
}

class CopiesStory {
  readonly cluster: Cluster;
  readonly faults = new Map<string, number>();
  readonly #client: ApiClient;

  constructor(private readonly world: World) {
    this.cluster = new Cluster(world);
    this.#client = new ApiClient(this.cluster, 'story');
  }

  async run(): Promise<void> {
    const remote = await this.#start();
    await this.#until('each site runs the workload', () => this.#images() === 'a=1 b=1 c=1');

    remote.cut = 'both';
    this.#count('link cut before a rollout');
    await this.#until('a silent site is noticed', () => !this.#isReady('b'));
    await this.#setImage('2');
    await this.#until('an offline site is skipped', () => this.#images() === 'a=2 b=1 c=2' && this.#isRolledOut());
    await this.#setImage('missing');
    await this.#until('a failed stage halts', () => this.#reason() === 'ProgressDeadlineExceeded');
    this.#expect('the pods of an offline site stay', this.#deployment('web--b').metadata.generation === 1);
    remote.cut = 'none';
    await this.#until('a site that returns gets the approved version', () => this.#images() === 'a=2 b=2 c=2');
    const spread = this.#pods().filter(({ spec }) => spec.containers[0]!.image === 'missing' && spec.nodeName !== 'a');
    this.#expect('a failed version stays in its stage', spread.length === 0);

    remote.cut = 'both';
    this.#count('link cut in a rollout');
    await this.#setImage('3');
    await this.#until('a site that goes offline is skipped', () => this.#images() === 'a=3 b=2 c=3');
    await this.#client.sleep(2 * DEADLINE_SECONDS * 1_000);
    const commits = () => this.cluster.auditor.history.commits('deployments.apps');
    const { length } = commits();
    remote.cut = 'none';
    await this.#until('a site catches up', () => this.#images() === 'a=3 b=3 c=3' && this.#isRolledOut());
    const originals = commits()
      .slice(length)
      .map(({ object }) => object as Deployment)
      .filter(({ metadata }) => metadata.name === 'web');
    this.#expect(
      'an outage fails no rollout',
      originals.every((one) => this.#reason(one) !== 'ProgressDeadlineExceeded'),
    );
  }

  /** Returns the machine of the site b. Each node has the name of its site. */
  async #start(): Promise<SiteMachine> {
    this.cluster.begin();
    const machines = SITES.map((name) => new SiteMachine(name, this.cluster, { cpuCores: 4, rate: 1 }));
    for (const machine of machines) machine.startAgent();
    for (const { metadata, ...definition } of [siteDefinition, ...placementDefinitions])
      await this.#write('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
        ...definition,
        metadata: { name: metadata.name },
      });
    const troupe = (kind: string, name: string) => ({ apiVersion: 'troupe.dev/v1', kind, metadata: { name } });
    for (const name of SITES) {
      await this.#write('POST', '/apis/troupe.dev/v1/sites', troupe('Site', name));
      await this.#write('PATCH', `/api/v1/nodes/${name}`, { metadata: { labels: { [SITE_LABEL]: name } } });
    }
    await this.#write('POST', '/api/v1/namespaces', {
      metadata: { name: 'shop', labels: { 'troupe.dev/federated': 'sites' } },
    });
    const labels = { app: 'web' };
    const template = { metadata: { labels }, spec: containersOf('1') };
    const spec = { selector: { matchLabels: labels }, template, progressDeadlineSeconds: DEADLINE_SECONDS };
    await this.#write('POST', DEPLOYMENTS, { metadata: { name: 'web' }, spec });
    await this.#write('POST', '/apis/troupe.dev/v1/namespaces/shop/placements', {
      ...troupe('Placement', 'default'),
      spec: { sites: {}, rollout: { stagesBy: SITE_LABEL } },
    });
    return machines[1]!;
  }

  async #setImage(image: string): Promise<void> {
    await this.#write('PATCH', `${DEPLOYMENTS}/web`, { spec: { template: { spec: containersOf(image) } } });
    const random = this.world.random(`crash before ${image}`);
    if (!random.chance(0.6)) return;
    this.#count('control plane crash');
    this.cluster.arm(random.pick(['before commit', 'in commit', 'before answer'] as const), random.pick([1, 2, 4, 8]));
  }

  #pods(): Pod[] {
    return Array.from(this.cluster.auditor.history.current('pods').values(), ({ object }) => object as Pod);
  }

  /** The images of the pods that were running when their nodes last reported. */
  #images(): string {
    const running = this.#pods().filter(({ status }) => status?.phase === 'Running');
    return running
      .map(({ spec }) => `${spec.nodeName}=${spec.containers[0]!.image}`)
      .sort()
      .join(' ');
  }

  #deployment(name: string): Deployment {
    return this.cluster.auditor.history.current('deployments.apps').get(`shop/${name}`)!.object as Deployment;
  }

  #reason({ status } = this.#deployment('web')): string | undefined {
    return conditionOf(status?.conditions, 'Progressing')?.reason;
  }

  #isRolledOut({ metadata, status } = this.#deployment('web')): boolean {
    return status?.observedGeneration === metadata.generation && this.#reason() === 'NewReplicaSetAvailable';
  }

  #isReady(node: string): boolean {
    const { status } = this.cluster.auditor.history.current('nodes').get(node)!.object as Node;
    return conditionOf(status?.conditions, 'Ready')?.status === 'True';
  }

  #expect(rule: string, holds: boolean): void {
    if (!holds) this.world.broken(rule, `running: ${this.#images()}`);
  }

  async #until(rule: string, holds: () => boolean): Promise<void> {
    for (const endMs = this.world.elapsedMs + PATIENCE_MS; !holds(); await this.#client.sleep(STEP_MS)) {
      const isOwn = ({ metadata, spec }: Pod) => !spec.nodeName || spec.nodeName === metadata.labels?.[SITE_LABEL];
      this.#expect("each pod is a copy's, and runs in its site", this.#pods().every(isOwn));
      if (this.world.elapsedMs > endMs) return this.#expect(rule, false);
    }
  }

  /** Retries until the control plane serves the path. */
  async #write(method: 'POST' | 'PATCH', path: string, body: object): Promise<void> {
    const contentType = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    for (let attempt = 0; attempt < 100; attempt++, await this.#client.sleep(500)) {
      const answer = await this.#client.request(method, path, body, contentType);
      if (answer.kind === 'answered' && answer.code < 300) return;
    }
    throw new Error(`failed to ${method} ${path}`);
  }

  #count(fault: string): void {
    this.faults.set(fault, (this.faults.get(fault) ?? 0) + 1);
    this.world.trace.add(`fault: ${fault}`);
  }
}

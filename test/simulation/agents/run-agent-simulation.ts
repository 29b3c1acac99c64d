/** Node agents are killed as actors during rollouts, while their runtimes are slow and the control plane crashes. */
import { nodeAskSubject } from '../../../bus/subjects.js';
import { StatusError } from '../../../schemas/errors.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { ApiClient } from '../api-client.js';
import type { Cluster } from '../cluster.js';
import { runStory } from '../run-story.js';
import type { SeedReport } from '../simulation-kinds.js';
import { RuntimeAudit } from './runtime-audit.js';

const REPLICAS = 4;
const ROLLOUTS = 4;
const ROLLOUT_MS_MAX = 300_000;
const LOOK_MS = 100;
const PATH = '/apis/apps/v1/namespaces/default/deployments/web?fieldManager=story';

export const runAgentSimulation = (seed: number): Promise<SeedReport> =>
  runStory(seed, (cluster, count) => new Story(cluster, count).run());

class Story {
  readonly #client: ApiClient;
  readonly #wasReady = new Set<string>();
  #isKilling = true;

  constructor(
    private readonly cluster: Cluster,
    private readonly count: (fault: string) => void,
  ) {
    this.#client = new ApiClient(cluster, 'story');
  }

  async run(): Promise<void> {
    const { cluster } = this;
    const random = cluster.world.random('story');
    cluster.begin();
    const audits = [cluster.addMachine(), cluster.addMachine()].map((one) => new RuntimeAudit(cluster.world, one));
    for (const { machine } of audits) machine.disk.images.clear(); // Disk pressure would evict pods.
    const killing = Promise.all(audits.map((audit) => this.#killRepeatedly(audit)));
    for (let version = 1; version <= ROLLOUTS; version++) {
      await this.#deploy(version);
      if (random.chance(0.3)) await this.#crashControlPlane(random.between(0, 3_000));
      await this.#awaitRollout(version);
    }
    this.#isKilling = false;
    await killing;
    await this.#watchFor(15_000);
    for (const audit of audits) await audit.expectOnly(this.#pods());
  }

  #pods(): Pod[] {
    return [...this.cluster.auditor.history.current('pods').values()].flatMap(({ object }) => (object as Pod) ?? []);
  }

  async #deploy(version: number): Promise<void> {
    const metadata = { name: 'web', labels: { app: 'web' } };
    const container = {
      name: 'main',
      image: `web:${version}`,
      readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 },
      lifecycle: { preStop: { sleep: { seconds: 1 } } },
    };
    const template = { metadata, spec: { terminationGracePeriodSeconds: 5, containers: [container] } };
    const spec = { replicas: REPLICAS, selector: { matchLabels: metadata.labels }, template };
    const body = { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec };
    for (let tries = 0; tries < 500; tries++, await this.#watchFor(500)) {
      const answer = await this.#client.request('PATCH', PATH, body, 'application/apply-patch+yaml');
      if (answer.kind === 'answered' && answer.code < 300) return;
    }
    throw new Error(`failed to deploy version ${version}`);
  }

  async #crashControlPlane(afterMs: number): Promise<void> {
    await this.#watchFor(afterMs);
    this.count('control plane crash');
    this.cluster.crash();
  }

  async #awaitRollout(version: number): Promise<void> {
    const { world } = this.cluster;
    const isNew = (pod: Pod) => isReady(pod) && pod.spec.containers[0]!.image === `web:${version}`;
    for (const endMs = world.elapsedMs + ROLLOUT_MS_MAX; world.elapsedMs < endMs; await this.#watchFor(LOOK_MS))
      if (this.#pods().length === REPLICAS && this.#pods().every(isNew)) return;
    world.broken('a rollout finishes although agents are killed', `version ${version} has not`);
  }

  async #watchFor(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs > 0; leftMs -= LOOK_MS) {
      await this.#client.sleep(LOOK_MS);
      for (const pod of this.#pods()) this.#checkReadiness(pod);
    }
  }

  #checkReadiness(pod: Pod): void {
    const { name, uid, deletionTimestamp } = pod.metadata;
    if (isReady(pod)) this.#wasReady.add(uid);
    else if (this.#wasReady.has(uid) && !deletionTimestamp)
      this.cluster.world.broken('a ready pod stays ready when its agent is killed', `${name} is not ready`);
  }

  async #killRepeatedly(audit: RuntimeAudit): Promise<void> {
    const { cluster, count } = this;
    const { name } = audit.machine;
    const random = cluster.world.random(`kills on ${name}`);
    const bus = cluster.busOf(cluster.world.life(`operator of ${name}`));
    const ask = { id: '', address: name, method: 'killActor', message: {}, budgetMs: 1_500, from: 'system' as const };
    while (this.#isKilling) {
      await this.#client.sleep(random.next() * random.pick([100, 2_000, 6_000]));
      await bus.ask(nodeAskSubject(name), ask).then(
        () => count(audit.isBusy ? 'agent killed in a call' : 'agent killed'),
        (error: Error) => error instanceof StatusError && count('kill during a restart'),
      );
    }
  }
}

const isReady = ({ status }: Pod): boolean => conditionOf(status?.conditions, 'Ready')?.status === 'True';

/** Pods are replaced while many agents return to a slow host, wait in its backlog, and miss its messages. */
import { SimulatedFleet } from '../../../node-agent/node/simulated-fleet.js';
import { loggerOf } from '../../../simulator/cluster/sim-control-plane.js';
import { ApiClient } from '../api-client.js';
import type { Cluster } from '../cluster.js';
import { runStory } from '../run-story.js';
import type { SeedReport } from '../simulation-kinds.js';
import { AgentLink } from './agent-link.js';

const NODES = Array.from({ length: 120 }, (_, i) => `node-${i}`);
const NODES_WITH_PODS = NODES.filter((_, i) => i % 30 === 0);
const PODS = '/api/v1/namespaces/default/pods';

export const runReconnectSimulation = (seed: number): Promise<SeedReport> =>
  runStory(seed, (cluster, count) => new ReconnectStory(cluster).run(count));

class ReconnectStory {
  readonly #client: ApiClient;
  readonly #link: AgentLink;
  readonly #fleet: SimulatedFleet;
  #version = 0;

  constructor(private readonly cluster: Cluster) {
    const life = cluster.world.life('agents');
    const ports = {
      clock: life.clock,
      turn: life.turn,
      random: cluster.world.random('agents'),
      logger: loggerOf(life),
    };
    this.#client = new ApiClient(cluster, 'story');
    this.#link = new AgentLink(cluster.busOf(life), life.clock);
    this.#fleet = new SimulatedFleet({ ...ports, bus: this.#link, options: { podsMax: 110 } });
  }

  async run(count: (fault: string) => void): Promise<void> {
    const random = this.cluster.world.random('story');
    this.cluster.begin();
    await this.#fleet.start(NODES);
    await this.#client.sleep(5_000);
    await this.#create('steady');
    await this.#create('v0');
    await this.#client.sleep(5_000);
    this.#link.steadyPodsSent = 0;
    count('backlog');
    await this.#buildBacklog(random.between(6_000, 11_000));
    await this.#expectPods();
    count('lost changes');
    this.#link.losesEvents = true;
    await this.#replacePods();
    this.#link.losesEvents = false;
    await this.#expectPods();
    count('slow resumes');
    await this.#reconnect(random.between(400, 600));
    await this.#expectPods();
  }

  async #buildBacklog(backlogMs: number): Promise<void> {
    const link = this.#link;
    link.connects = 0;
    link.backlogMs = 3_000;
    await this.#client.sleep(10_000);
    link.backlogMs = backlogMs;
    for (let i = 0; i < 8; i++) await this.#replacePods();
    link.backlogMs = 0;
    await this.#client.sleep(70_000); // The agents forget that the host was slow.
    if (link.connects > 0) this.cluster.world.broken('late replies end no session', `${link.connects} were resumed`);
  }

  async #reconnect(costMs: number): Promise<void> {
    const link = this.#link;
    link.isCut = true;
    await this.#replacePods();
    await this.#client.sleep(4_000);
    await this.#slowDownResumes(costMs);
    link.connected.clear();
    link.isCut = false;
    await this.#client.sleep(2.5 * NODES.length * costMs);
    if (link.connected.size < NODES.length)
      this.cluster.world.broken('a slow host lets every agent in', `only ${link.connected.size} of ${NODES.length}`);
  }

  /** Each resume refreshes the cache of Nodes once. That now takes `costMs` of a single processor. */
  async #slowDownResumes(costMs: number): Promise<void> {
    const cache = await this.cluster.serving!.controlPlane!.caches.of('nodes');
    let processor = Promise.resolve();
    cache.fresh = () => (processor = processor.then(() => this.#client.sleep(costMs)));
  }

  async #create(prefix: string): Promise<void> {
    for (const nodeName of NODES_WITH_PODS) {
      const [metadata, containers] = [{ name: `${prefix}-${nodeName}` }, [{ name: 'main', image: 'app:1' }]];
      await this.#client.request('POST', PODS, {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata,
        spec: { nodeName, containers },
      });
    }
  }

  async #replacePods(): Promise<void> {
    for (const node of NODES_WITH_PODS)
      await this.#client.request('DELETE', `${PODS}/v${this.#version}-${node}?gracePeriodSeconds=0`);
    await this.#create(`v${++this.#version}`);
    await this.#client.sleep(2_000);
  }

  async #expectPods(): Promise<void> {
    const { world, auditor } = this.cluster;
    await this.#client.sleep(15_000);
    for (const node of NODES_WITH_PODS) {
      const keys = [...this.#fleet.machines.get(node)!.agent.pods].map(({ key }) => key).sort();
      const isReported = keys.every(
        (key) => auditor.history.current('pods').get(key)?.object?.['status']?.phase === 'Running',
      );
      if (!isReported || keys.join() !== `default/steady-${node},default/v${this.#version}-${node}`)
        world.broken('nodes run and report exactly their pods', `${node} has ${keys.join(', ')}`);
    }
    const { steadyPodsSent } = this.#link;
    if (steadyPodsSent > 0) world.broken('an unchanged pod is not sent again', `${steadyPodsSent} were sent`);
  }
}

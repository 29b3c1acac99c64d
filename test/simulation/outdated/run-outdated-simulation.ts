/** A node in a site with the policy Stop returns with an outdated agent, lives through faults, and is upgraded. */
import { AGENT_OUTDATED } from '../../../schemas/kinds/core/outdated-node.js';
import type { Node, Pod } from '../../../schemas/meta/object.js';
import { LEASE_SECONDS_ANNOTATION } from '../../../schemas/sites/pod-lease.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import { siteDefinition } from '../../../schemas/sites/site-definition.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { ApiClient } from '../api-client.js';
import type { Cluster } from '../cluster.js';
import { runStory } from '../run-story.js';
import type { SeedReport } from '../simulation-kinds.js';
import { OutdatedMachine } from './outdated-machine.js';

const NODE = 'worker';
const KEEPS_PODS = 'an outdated node keeps its containers and gets no new ones';
const IS_MARKED = 'a node is marked exactly while its agent is outdated, and stays Ready';
/** Outlasts each fault and the longest back-off after it. The faults together outlast it. */
const LEASE_SECONDS = 300;
const SETTLE_MS = 120_000;
const FAULTS = 4;

export const runOutdatedSimulation = (seed: number): Promise<SeedReport> =>
  runStory(seed, (cluster, count) => new OutdatedStory(cluster, count).run());

class OutdatedStory {
  readonly #client: ApiClient;
  readonly #random: SeededRandom;
  readonly #machine: OutdatedMachine;

  constructor(
    private readonly cluster: Cluster,
    private readonly count: (fault: string) => void,
  ) {
    this.#client = new ApiClient(cluster, 'story');
    this.#random = cluster.world.random('story');
    this.#machine = new OutdatedMachine(NODE, cluster, { cpuCores: 4, rate: 1 });
  }

  async run(): Promise<void> {
    const { world } = this.cluster;
    await this.#openSite();
    const kept = await this.#machine.runningContainers();
    if (kept.length !== 1) world.broken(KEEPS_PODS, 'its first pod did not start');
    await this.#restartAgent({ isOutdated: true });
    for (let round = 0; round < FAULTS; round++) {
      await this.#createPod(`bound-${round}`, { nodeName: NODE });
      await this.#createPod(`scheduled-${round}`, { nodeSelector: { [SITE_LABEL]: 'shop' } });
      await this.#disturb();
      const running = await this.#machine.runningContainers();
      if (running.join() !== kept.join())
        world.broken(KEEPS_PODS, `it runs [${running.join()}] instead of [${kept.join()}]`);
      if (this.#pod(`scheduled-${round}`)?.spec.nodeName) world.broken(KEEPS_PODS, 'the scheduler has chosen it');
      this.#expectMark(true);
    }
    await this.#restartAgent({ isOutdated: false });
    this.#expectMark(false);
    const running = await this.#machine.runningContainers();
    if (running.length !== 1 + 2 * FAULTS || !running.includes(kept[0]!))
      world.broken('an upgraded node keeps its containers and gets the waiting pods', `it runs [${running.join()}]`);
  }

  async #openSite(): Promise<void> {
    this.cluster.begin();
    this.#machine.startAgent();
    await this.#client.sleep(5_000);
    const definition = { ...siteDefinition, metadata: { name: siteDefinition.metadata.name } };
    await this.#client.request('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition);
    await this.#client.sleep(5_000);
    const spec = { heartbeatSeconds: 10, disconnection: { policy: 'Stop', afterSeconds: LEASE_SECONDS } };
    const site = { apiVersion: 'troupe.dev/v1', kind: 'Site', metadata: { name: 'shop' }, spec };
    await this.#client.request('POST', '/apis/troupe.dev/v1/sites', site);
    const patch = { metadata: { labels: { [SITE_LABEL]: 'shop' } } };
    await this.#client.request('PATCH', `/api/v1/nodes/${NODE}`, patch, 'application/merge-patch+json');
    await this.#createPod('kept', { nodeName: NODE });
    await this.#client.sleep(30_000);
    if (this.#node().metadata.annotations?.[LEASE_SECONDS_ANNOTATION] !== String(LEASE_SECONDS))
      this.cluster.world.broken(KEEPS_PODS, 'the story runs without a pod lease');
  }

  async #restartAgent({ isOutdated }: { readonly isOutdated: boolean }): Promise<void> {
    this.#machine.crashAgent();
    this.#machine.isOutdated = isOutdated;
    await this.#client.sleep(this.#random.between(0, 10_000));
    this.#machine.startAgent();
    await this.#client.sleep(SETTLE_MS);
  }

  async #disturb(): Promise<void> {
    const fault = this.#random.pick(['agent restart', 'cut', 'control plane crash']);
    this.count(fault);
    if (fault === 'agent restart') return this.#restartAgent({ isOutdated: true });
    if (fault === 'control plane crash') this.cluster.crash();
    else this.#machine.cut = 'both';
    await this.#client.sleep(this.#random.between(1_000, 60_000));
    this.#machine.cut = 'none';
    await this.#client.sleep(SETTLE_MS);
  }

  async #createPod(name: string, placement: Partial<Pod['spec']>): Promise<void> {
    const spec = {
      ...placement,
      tolerations: [{ operator: 'Exists' }],
      containers: [{ name: 'main', image: 'app:1' }],
    };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec };
    await this.#client.request('POST', '/api/v1/namespaces/default/pods', pod);
  }

  #node(): Node {
    return this.cluster.auditor.history.current('nodes').get(NODE)!.object as Node;
  }

  #pod(name: string): Pod | undefined {
    return this.cluster.auditor.history.current('pods').get(`default/${name}`)?.object as Pod | undefined;
  }

  #expectMark(isWanted: boolean): void {
    const has = (wanted: string): boolean =>
      this.#node().status?.conditions?.some(({ type, status }) => type === wanted && status === 'True') ?? false;
    if (has(AGENT_OUTDATED) !== isWanted || !has('Ready'))
      this.cluster.world.broken(
        IS_MARKED,
        `it is ${has('Ready') ? '' : 'not '}Ready, and marked: ${has(AGENT_OUTDATED)}`,
      );
  }
}

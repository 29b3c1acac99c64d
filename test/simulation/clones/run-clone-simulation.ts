/** A copy of a node's disk boots while the original runs, is cut off or is off. At the end, the Node is deleted. */
import { internalAddressOf } from '../../../schemas/kinds/core/node-address.js';
import { DUPLICATE_MACHINE } from '../../../schemas/messages/node-identity.js';
import type { Node } from '../../../schemas/meta/object.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { ApiClient } from '../api-client.js';
import type { Cluster } from '../cluster.js';
import { runStory } from '../run-story.js';
import type { SeedReport } from '../simulation-kinds.js';
import { ClonedMachine } from './cloned-machine.js';

const NODE = 'worker';
const ONE_IDENTITY = 'only the machine that holds a Node runs its pods';
/** Longer than a contest, a grace period and the expiry of the Node's condition. */
const SETTLE_MS = 70_000;

export const runCloneSimulation = (seed: number): Promise<SeedReport> =>
  runStory(seed, (cluster, count) => new CloneStory(cluster, count).run());

class CloneStory {
  readonly #client: ApiClient;
  readonly #random: SeededRandom;
  readonly #original: ClonedMachine;
  readonly #copy: ClonedMachine;

  constructor(
    private readonly cluster: Cluster,
    private readonly count: (fault: string) => void,
  ) {
    this.#client = new ApiClient(cluster, 'story');
    this.#random = cluster.world.random('story');
    this.#original = new ClonedMachine('original', cluster, NODE, '10.0.0.2');
    this.#copy = new ClonedMachine('copy', cluster, NODE, '10.0.0.3');
  }

  async run(): Promise<void> {
    this.cluster.begin();
    this.#original.startAgent();
    await this.#client.sleep(5_000);
    await this.#createPod('db');
    await this.#client.sleep(15_000);
    await this.#copy.copyDiskOf(this.#original);
    const stories = [this.#bootBesideOriginal, this.#bootWhileCutOff, this.#bootWhileOff];
    await stories[this.cluster.world.seed % stories.length]!();
    this.#copy.powerOff();
    await this.#client.sleep(SETTLE_MS);
    await this.#expectHolder(this.#original);
    this.count('node deleted');
    await this.#client.request('DELETE', `/api/v1/nodes/${NODE}`);
    await this.#client.sleep(30_000);
    if (!this.#node()) this.cluster.world.broken('a deleted Node is registered again', 'it is still missing');
  }

  readonly #bootBesideOriginal = async (): Promise<void> => {
    this.count('copy of a running machine');
    this.#copy.runtime.watch(({ kind, pod }) => {
      if (kind === 'started') this.cluster.world.broken(ONE_IDENTITY, `the copy started ${pod.name}`);
    });
    this.#copy.startAgent();
    await this.#client.sleep(this.#random.between(2_000, 20_000));
    await this.#createPod('later');
    for (let i = 0; i < 3; i++) {
      await this.#disturbOriginal();
      await this.#client.sleep(SETTLE_MS);
      await this.#expectHolder(this.#original, this.#copy);
    }
  };

  async #disturbOriginal(): Promise<void> {
    const fault = this.#random.pick(['agent restart', 'reboot', 'control plane crash']);
    this.count(fault);
    if (fault === 'control plane crash') return this.cluster.crash();
    if (fault === 'reboot') this.#original.powerOff();
    else this.#original.crashAgent();
    await this.#client.sleep(this.#random.between(0, fault === 'reboot' ? 120_000 : 12_000));
    this.#original.startAgent();
  }

  readonly #bootWhileCutOff = async (): Promise<void> => {
    this.count('copy of a machine that is cut off');
    const before = await this.#original.runningContainers();
    this.#original.cut = 'both';
    this.#copy.startAgent();
    await this.#client.sleep(this.#random.between(5_000, 60_000));
    if (this.#random.chance(0.5)) this.cluster.crash();
    this.#original.cut = 'none';
    await this.#client.sleep(SETTLE_MS);
    await this.#expectHolder(this.#original, this.#copy);
    if ((await this.#original.runningContainers()).join() !== before.join())
      this.cluster.world.broken('the original keeps its containers', 'they were replaced');
  };

  /** This looks like a machine that has moved, so the copy gets the Node for as long as it runs. */
  readonly #bootWhileOff = async (): Promise<void> => {
    this.count('copy of a machine that is off');
    this.#original.powerOff();
    this.#copy.startAgent();
    await this.#client.sleep(this.#random.between(5_000, 60_000));
    this.#original.startAgent();
    await this.#client.sleep(SETTLE_MS);
    await this.#expectHolder(this.#copy, this.#original);
  };

  async #createPod(name: string): Promise<void> {
    const spec = { nodeName: NODE, containers: [{ name: 'main', image: 'app:1' }] };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec };
    await this.#client.request('POST', '/api/v1/namespaces/default/pods', pod);
  }

  #node(): Node | undefined {
    return this.cluster.auditor.history.current('nodes').get(NODE)?.object as Node | undefined;
  }

  async #expectHolder(holder: ClonedMachine, refused?: ClonedMachine): Promise<void> {
    const { world, auditor } = this.cluster;
    const node = this.#node()!;
    const pods = [...auditor.history.current('pods').values()].filter(({ object }) => object).length;
    const [own, others] = [await holder.runningContainers(), (await refused?.runningContainers()) ?? []];
    if (internalAddressOf(node) !== holder.address)
      world.broken(ONE_IDENTITY, `the Node has the address ${internalAddressOf(node)}, not that of the ${holder.name}`);
    if (pods === 0 || own.length !== pods || others.length > 0)
      world.broken(
        ONE_IDENTITY,
        `of ${pods} pods, the ${holder.name} runs ${own.length}, and the other ${others.length}`,
      );
    const message = node.status?.conditions?.find(({ type }) => type === DUPLICATE_MACHINE)?.message;
    const isReported = refused
      ? [message, refused.refusal].every((text) => text?.includes(holder.address) && text.includes(refused.address))
      : message === undefined;
    if (!isReported || holder.refusal !== undefined)
      world.broken('a second machine is reported with both addresses while it runs', `the condition is: ${message}`);
  }
}

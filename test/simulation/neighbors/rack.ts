/** Nodes outside sites, a Service with a pod on each, and one with a single replica. */
import { SimulatedSiteNetwork } from '../../../node-agent/healing/simulated-site-network.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { NEIGHBOR_PORT } from '../../../schemas/sites/neighbors.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { World } from '../../../simulator/world/world.js';
import { ApiClient } from '../api-client.js';
import { SimHub } from '../federation/sim-hub.js';
import { APPS, CORE } from '../healing/shop.js';
import { ShopMachine } from '../healing/shop-machine.js';
import { SimPodNetwork } from '../healing/sim-pod-network.js';

const STEP_MS = 500;

export class Rack {
  readonly hub: SimHub;
  readonly random: SeededRandom;
  readonly machines: readonly ShopMachine[];
  readonly network = new SimPodNetwork(() => this.machines);
  isBlocked = (_from: string, _to: string): boolean => false;
  /** The chance that a packet is lost. */
  loss = 0;
  readonly #client: ApiClient;

  constructor(
    readonly world: World,
    size: number,
    readonly count: (fault: string) => void,
  ) {
    this.hub = new SimHub(world);
    this.random = world.random('story');
    this.#client = new ApiClient(this.hub, 'story');
    const packets = world.random('packets');
    const isLost = (): boolean => this.loss > 0 && (packets.chance(this.loss) || packets.chance(this.loss));
    this.network.connects = (from, to) => !this.isBlocked(from, to) && !isLost();
    const lan = new SimulatedSiteNetwork(world.nature.clock, (from, to) => {
      const isOpen = this.named(to).hasRules && this.network.closedPort !== NEIGHBOR_PORT;
      return isOpen && this.network.connects(from, to);
    });
    this.machines = Array.from({ length: size }, (_, index) => new ShopMachine(index + 1, this.hub, lan));
    for (const machine of this.machines) machine.podNetwork = this.network;
  }

  /** Each node watches all others. */
  get isSmall(): boolean {
    return this.machines.length <= 16;
  }

  /** The pods of the single replica that are not being deleted. */
  get tills(): Pod[] {
    const isTill = ({ metadata }: Pod) => metadata.labels?.['app'] === 'till' && !metadata.deletionTimestamp;
    return (this.hub.all('pods') as Pod[]).filter(isTill);
  }

  get tillNode(): ShopMachine {
    return this.named(this.tills[0]!.spec.nodeName!);
  }

  named(node: string): ShopMachine {
    return this.machines[Number(node.split('-')[1]) - 1]!;
  }

  others(than: ShopMachine): ShopMachine[] {
    return this.machines.filter((one) => one !== than);
  }

  async open(): Promise<void> {
    for (const machine of this.machines) machine.startAgent();
    for (const { name, podCIDR } of this.machines)
      await this.#write('PATCH', `/api/v1/nodes/${name}`, { spec: { podCIDR, podCIDRs: [podCIDR] } });
    await this.#deploy('daemonsets', 'web');
    await this.#deploy('deployments', 'till');
  }

  /** Adds a pod that no Service selects. */
  async addWorker(): Promise<void> {
    const spec = { containers: [{ name: 'app', image: 'worker:1' }] };
    await this.#write('POST', `${CORE}/pods`, { metadata: { name: 'worker', labels: { app: 'worker' } }, spec });
  }

  /** Whether the machine sends connections to a pod on the other. */
  routes(from: ShopMachine, to: ShopMachine): boolean {
    return from.routesOf('web').some(({ node }) => node === to.name);
  }

  usesAllPods(machine: ShopMachine): boolean {
    return machine.routesOf('web').length === this.machines.length && machine.routesOf('till').length === 1;
  }

  async settle(): Promise<void> {
    let steadySteps = 0;
    await this.within(150_000, 'all pods get traffic again', () => {
      steadySteps = this.machines.every((one) => this.usesAllPods(one)) ? steadySteps + 1 : 0;
      return steadySteps > 16; // Long enough for the nodes to find their neighbors.
    });
  }

  sleep(ms: number): Promise<void> {
    return this.#client.sleep(ms);
  }

  async within(ms: number, invariant: string, holds: () => boolean): Promise<void> {
    for (const endMs = this.world.elapsedMs + ms; this.world.elapsedMs < endMs; await this.sleep(STEP_MS))
      if (holds()) return;
    this.check(invariant, holds());
  }

  async throughout(ms: number, invariant: string, holds: () => boolean): Promise<void> {
    for (const endMs = this.world.elapsedMs + ms; this.world.elapsedMs < endMs; await this.sleep(STEP_MS))
      this.check(invariant, holds());
  }

  check(invariant: string, holds: boolean): void {
    if (holds) return;
    const missing = (one: ShopMachine) => this.machines.flatMap((to) => (this.routes(one, to) ? [] : to.name));
    const nodes = this.machines.slice(0, 5).map((one) => ({ missing: missing(one), till: one.routesOf('till') }));
    this.world.broken(invariant, JSON.stringify(nodes).slice(0, 2_000));
  }

  async #deploy(type: string, app: string): Promise<void> {
    const labels = { app };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'app', image: `${app}:1` }] } };
    const metadata = { name: app };
    await this.#write('POST', `${APPS}/${type}`, { metadata, spec: { selector: { matchLabels: labels }, template } });
    await this.#write('POST', `${CORE}/services`, { metadata, spec: { selector: labels, ports: [{ port: 80 }] } });
  }

  /** Retries until the control plane serves the path. */
  async #write(method: 'POST' | 'PATCH', path: string, body: object): Promise<void> {
    const contentType = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    for (let attempt = 0; attempt < 100; attempt++) {
      const answer = await this.#client.request(method, path, body, contentType);
      if (answer.kind === 'answered' && answer.code < 300) return;
      await this.sleep(STEP_MS);
    }
    throw new Error(`failed to ${method} ${path}`);
  }
}

/** The actions and observations of the share simulation's users. They read the committed state. */
import type { Pod } from '../../../schemas/meta/object.js';
import { QUEUE_POLICY_TYPE, type QueuePolicy } from '../../../schemas/scheduling/queue-policy.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import type { FullWorld } from '../full/full-world.js';

const WAIT_MS = 30_000;

export class ShareUsers {
  readonly chance: SeededRandom;
  #serial = 0;

  constructor(readonly cluster: FullWorld) {
    this.chance = cluster.world.random('share story');
  }

  async start(): Promise<void> {
    const { cluster } = this;
    cluster.faults.isQuiet = true;
    // Old images would put a node under disk pressure, and the story counts on all three.
    for (const { disk } of cluster.machines.values()) disk.images.clear();
    cluster.startAll();
    await cluster.sleep(5_000);
  }

  /** Retries until the write has taken effect. */
  async write(method: string, path: string, body?: object): Promise<void> {
    const [gateway] = this.cluster.gateways;
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const repeated = method === 'DELETE' ? 404 : 409;
    for (let tries = 1; ; tries++, await this.cluster.sleep(200)) {
      const answer = gateway!.isReady ? await gateway!.request(method, path, body, type) : undefined;
      if (answer?.kind === 'answered' && (answer.code < 300 || answer.code === repeated)) return;
      if (tries === 150) throw new Error(`failed to ${method} ${path}: ${JSON.stringify(answer)}`);
    }
  }

  async until(invariant: string, holds: () => boolean): Promise<void> {
    const { world } = this.cluster;
    for (const endMs = world.elapsedMs + WAIT_MS; !holds(); await this.cluster.sleep(100))
      if (world.elapsedMs > endMs) return world.broken(invariant, `not within ${WAIT_MS} ms`);
  }

  /** Creates a pod, and returns its name. With `min`, the pod belongs to its namespace's gang. */
  async submit(namespace: string, cpu = 1, min?: number): Promise<string> {
    const name = `pod-${++this.#serial}`;
    const gang = min && {
      labels: { 'scheduling.troupe.dev/pod-group': 'gang' },
      annotations: { 'scheduling.troupe.dev/pod-group-min': String(min) },
    };
    // A node that has the image scores higher, so a namespace's first pod has a new one.
    const image = `example.test/${namespace}:1`;
    const pod = aPod(name, { image, container: { resources: { requests: { cpu: String(cpu) } } } });
    await this.write('POST', `/api/v1/namespaces/${namespace}/pods`, { ...pod, metadata: { name, ...gang } });
    return name;
  }

  /** Creates a pod, and returns its node once it is bound. */
  async place(namespace: string): Promise<string | undefined> {
    const name = await this.submit(namespace);
    const find = () => this.running(namespace).find(({ metadata }) => metadata.name === name);
    await this.until('a pod that fits is bound', () => find() !== undefined);
    return find()?.spec.nodeName;
  }

  /** Resolves when the pod is gone. */
  async remove({ metadata: { namespace, name, uid } }: Pod): Promise<void> {
    await this.write('DELETE', `/api/v1/namespaces/${namespace}/pods/${name}`);
    await this.until('a deleted pod goes away', () => !this.cluster.audit.pod(uid));
  }

  #pods(namespace: string | undefined): Pod[] {
    const all = Array.from(this.cluster.audit.history.current('pods').values(), ({ object }) => object as Pod);
    return all.filter(({ metadata }) => namespace === undefined || metadata.namespace === namespace);
  }

  running(namespace?: string): Pod[] {
    return this.#pods(namespace).filter(({ spec }) => spec.nodeName);
  }

  waiting(namespace?: string): Pod[] {
    return this.#pods(namespace).filter(({ spec }) => !spec.nodeName);
  }

  get hasReservation(): boolean {
    const policy = this.cluster.audit.history.current(QUEUE_POLICY_TYPE).get('default')?.object as QueuePolicy;
    return policy.status?.reservations?.some(({ since }) => since !== undefined) ?? false;
  }

  /** The host returns a few seconds later, so the auctioneer moves twice. */
  killAuctioneer(): void {
    const { hosts, audit } = this.cluster;
    const host = [...hosts.values()].find(({ running }) => running?.actors.names('auctioneer').length);
    if (!host) return;
    audit.count('auctioneer killed');
    host.kill();
    void this.cluster.sleep(1_000 + this.chance.next() * 4_000).then(() => host.start());
  }
}

/**
 * Simulates pods that compete for few devices on several complete control planes, under the faults of the full
 * simulation. Most devices can be reached from every node.
 */
import { aPod } from '../../harness/fixtures/a-workload.js';
import { aClaim, claiming } from '../../harness/fixtures/device-objects.js';
import { Accidents } from '../full/accidents.js';
import { FullWorld } from '../full/full-world.js';
import type { SeedReport } from '../simulation-kinds.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { World } from '../../../simulator/world/world.js';
import { DeviceAudit } from './device-audit.js';
import { catalogOf, DEVICE_KINDS, type DeviceKind, requestsFor } from './device-catalog.js';
// Loaded before the simulation starts, because reading a file takes real time that the seed does not control.
import '../../../actors/controllers/devices/claim-reconciler.js';
import '../../../actors/controllers/devices/taint-evictor.js';
import '../../../actors/scheduler/devices/device-waits.js';
import '../../../node-agent/claims/prepared-claims.js';

const GROUP = '/apis/resource.k8s.io/v1';
const CLAIMS = `${GROUP}/namespaces/default/resourceclaims`;
const PODS = '/api/v1/namespaces/default/pods';
const PODS_MAX = 14;
const CALM_MAX_MS = 200_000;

export async function runDeviceSimulation(seed: number): Promise<SeedReport> {
  const world = new World(seed);
  const onUnhandled = (error: unknown) => world.fail(error instanceof Error ? error : new Error(String(error)));
  // With two hosts, the auctioneer and the claims' actor would share one, and no allocation could arrive late.
  const cluster = new FullWorld(world, { hosts: 3, gateways: 1, machines: 3 });
  let isOver = false;
  process.on('unhandledRejection', onUnhandled);
  new DeviceRun(cluster).run().then(() => (isOver = true), onUnhandled);
  await world.run(() => isOver).finally(() => process.off('unhandledRejection', onUnhandled));
  const { steps, elapsedMs: virtualMs, failure, trace } = world;
  const { audit, faults } = cluster;
  const counts = new Map([...faults.counts, ...audit.counts]);
  return {
    seed,
    steps,
    failure,
    virtualMs,
    commits: audit.commits,
    faults: counts,
    lastLines: trace.lines,
    digest: trace.digest(),
  };
}

class DeviceRun {
  readonly #chance: SeededRandom;
  readonly #audit: DeviceAudit;
  readonly #accidents: Accidents;
  #serial = 0;

  constructor(private readonly cluster: FullWorld) {
    this.#chance = cluster.world.random('device story');
    this.#audit = new DeviceAudit(cluster);
    this.#accidents = new Accidents(cluster);
  }

  async run(): Promise<void> {
    const { cluster } = this;
    cluster.startAll();
    for (const [path, object] of catalogOf([...cluster.machines.keys()]))
      await this.#ensure(`${GROUP}/${path}`, object);
    await this.#ensure(CLAIMS, aClaim('common', requestsFor('remote')));
    await cluster.sleep(5_000);
    await this.#gang();
    await this.#lateWrite();
    cluster.faults.isStorm = true;
    await this.#during(10_000, () => this.#accidents.any());
    this.#endFaults();
    await this.#calm();
    await this.#deleteAll();
    await this.#loss();
    await this.#calm();
    await this.#deleteAll();
  }

  /** The members of a gang choose their devices before any allocation is stored. */
  async #gang(): Promise<void> {
    for (let i = 0; i < 2; i++) {
      const pod = this.#pod('remote', claiming({ template: 'remote' }));
      const labels = { kind: 'remote', 'scheduling.troupe.dev/pod-group': 'gang' };
      const annotations = { 'scheduling.troupe.dev/pod-group-min': '2' };
      await this.#ensure(PODS, { ...pod, metadata: { name: `pod-${this.#serial}`, labels, annotations } });
    }
    await this.cluster.sleep(2_000);
    for (const { metadata } of this.#audit.pods) await this.#request('DELETE', `${PODS}/${metadata.name}`);
    await this.cluster.sleep(2_000);
  }

  async #deleteAll(): Promise<void> {
    for (const { metadata } of this.#audit.pods) await this.#request('DELETE', `${PODS}/${metadata.name}`);
    await this.#calm();
  }

  async #request(method: string, path: string, body?: object): Promise<number | undefined> {
    const [gateway] = this.cluster.gateways;
    const answer = gateway!.isReady ? await gateway!.request(method, path, body) : undefined;
    if (answer?.kind !== 'answered') return undefined;
    if ([400, 422, 500].includes(answer.code))
      this.cluster.world.broken('valid requests are not rejected', JSON.stringify(answer.body));
    return answer.code;
  }

  async #ensure(path: string, object: object): Promise<void> {
    while (![201, 409].includes((await this.#request('POST', path, object)) ?? 0)) await this.cluster.sleep(200);
  }

  /** A grace period of 0 would free a pod's devices without waiting for its node, as in Kubernetes. */
  #pod(kind: DeviceKind, options: { readonly container: object; readonly pod?: object }): object {
    const pod = aPod(`pod-${++this.#serial}`, {
      ...options,
      pod: { ...options.pod, terminationGracePeriodSeconds: 1 },
    });
    return { ...pod, metadata: { name: `pod-${this.#serial}`, labels: { kind } } };
  }

  async #act(): Promise<void> {
    const [chance, pods] = [this.#chance, this.#audit.pods];
    if (chance.next() * PODS_MAX < pods.length)
      return void (await this.#request('DELETE', `${PODS}/${chance.pick(pods).metadata.name}`));
    const [kind, dice] = [chance.pick(DEVICE_KINDS), chance.next()];
    const extended = { container: { resources: { limits: { [`example.com/${kind}`]: '1' } } } };
    const own = this.#pod(kind, dice < 0.3 && kind !== 'share' ? extended : claiming({ template: kind }));
    await this.#request('POST', PODS, dice > 0.85 ? this.#pod('remote', claiming({ claim: 'common' })) : own);
  }

  /** Users create and delete pods, and `fault` is called from time to time. */
  async #during(ms: number, fault: () => void): Promise<void> {
    for (const endMs = this.cluster.world.elapsedMs + ms; this.cluster.world.elapsedMs < endMs;) {
      void this.#act();
      if (this.#chance.chance(0.25)) fault();
      await this.cluster.sleep(this.#chance.next() * 400);
    }
  }

  /** The auctioneer's host dies while an allocation is in flight. Its successor gives the device to a more urgent pod. */
  async #lateWrite(): Promise<void> {
    const { cluster } = this;
    const aboutToAllocate = Promise.withResolvers<void>();
    await this.#ensure(CLAIMS, aClaim('late', requestsFor('rare')));
    this.#audit.onClaim = ({ metadata }) => {
      const host = [...cluster.hosts.values()].find(({ running }) => running?.actors.names('auctioneer').length);
      if (!host || !metadata.finalizers) return;
      this.#audit.onClaim = () => {};
      cluster.faults.count('late allocation', 'idle', host.name);
      cluster.faults.slow(host.name, 2_000 + this.#chance.next() * 3_000, 50);
      void cluster.sleep(50).then(() => aboutToAllocate.resolve(host.kill()));
    };
    await this.#ensure(PODS, this.#pod('rare', claiming({ claim: 'late' })));
    const first = `${PODS}/pod-${this.#serial}`;
    await aboutToAllocate.promise;
    const urgent = this.#pod('rare', claiming({ template: 'rare' }, { priorityClassName: 'system-cluster-critical' }));
    await Promise.all([this.#request('DELETE', first), this.#ensure(PODS, urgent)]);
    await cluster.sleep(15_000);
    this.#endFaults();
  }

  /** The store loses allocations and deallocations while the nodes that have acted on them are slow to say so. */
  async #loss(): Promise<void> {
    const { faults, server, machines } = this.cluster;
    const on = (index: number) => ({ nodeSelector: { 'kubernetes.io/hostname': [...machines.keys()][index]! } });
    const create = async (kind: DeviceKind, spec: object = {}) => {
      await this.#ensure(PODS, this.#pod(kind, claiming({ template: kind }, spec)));
      return `${PODS}/pod-${this.#serial}`;
    };
    [faults.isQuiet, faults.isCleanLoss] = [true, true];
    // The first pod's allocation will reappear, and the next one's will be lost.
    const first = await create('rare', on(0));
    await this.cluster.sleep(this.#chance.pick([10, 1_500]));
    await create('rare', on(1));
    faults.isStorm = true;
    for (let i = 0; i < 4; i++) {
      await create(this.#chance.pick(DEVICE_KINDS));
      server.backUp();
    }
    faults.isStorm = false;
    await this.#request('DELETE', first);
    await this.cluster.sleep(4_000);
    for (const machine of machines.values())
      this.#accidents.agentSlow(machine, 300 + this.#chance.next() * 600, 12_000);
    this.#accidents.storeRestart(this.#chance.next() * 500, true);
    await create('rare', { ...on(2), priorityClassName: 'system-cluster-critical' });
    await this.#during(5_000, () => {});
    await this.cluster.sleep(10_000);
    faults.isCleanLoss = false;
    this.#endFaults();
  }

  #endFaults(): void {
    const { faults, hosts, machines } = this.cluster;
    faults.end();
    this.#accidents.disarm();
    for (const { life } of hosts.values()) life?.thaw();
    for (const { life } of hosts.values()) if (life) life.clockOffsetMs = 0;
    for (const { agentLife } of machines.values()) agentLife?.thaw();
    this.cluster.startAll();
  }

  async #calm(): Promise<void> {
    const { world, machines } = this.cluster;
    world.trace.add('calm');
    for (const machine of machines.values()) machine.isCalm = true;
    for (let [endMs, quietLooks] = [world.elapsedMs + CALM_MAX_MS, 0]; quietLooks < 3;) {
      await this.cluster.sleep(2_000);
      this.cluster.startAll();
      const problems = [...this.#audit.problems(), ...(await this.cluster.misplaced())];
      quietLooks = problems.length > 0 ? 0 : quietLooks + 1;
      if (world.elapsedMs > endMs) throw new Error(`the cluster converges: ${problems.slice(0, 8).join('; ')}`);
    }
    for (const machine of machines.values()) machine.isCalm = false;
  }
}

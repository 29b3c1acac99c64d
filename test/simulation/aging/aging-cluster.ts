/** A single-process cluster with real certificates and tokens. Its store outlives its process. */
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { validityOf } from '../../../gateway/access/certificate-lifetime.js';
import { Certificates, type ClusterCertificates } from '../../../gateway/access/certificates.js';
import { CachedFrontProxy } from '../../../gateway/access/front-proxy.js';
import { ServiceAccountTokens } from '../../../gateway/access/service-account-tokens.js';
import { firstPemOf } from '../../../gateway/access/stored-ca.js';
import { ProcessMetrics } from '../../../runtime/metrics/metrics-registry.js';
import { sleep } from '../../../runtime/process/clock.js';
import { MemoryStore } from '../../../runtime/snapshots/memory-store.js';
import { bootstrapObjects } from '../../../schemas/kinds/core/bootstrap-objects.js';
import { BoundObjectChecker } from '../../../server/auth/bound-objects.js';
import { podTokens } from '../../../server/auth/pod-tokens.js';
import { publishCa } from '../../../server/auth/publish-ca.js';
import { followCertificates } from '../../../server/auth/served-certificates.js';
import { ControlPlane } from '../../../server/control-plane/control-plane.js';
import type { ProcessContext } from '../../../server/process/process-ports.js';
import { actorTypes, ClusterActors } from '../../../server/wiring/cluster-actors.js';
import { ClusterControllers } from '../../../server/wiring/cluster-controllers.js';
import { createContainer } from '../../../server/wiring/wiring.js';
import { loggerOf } from '../../../simulator/cluster/sim-control-plane.js';
import { inertCa } from '../../../simulator/cluster/stand-ins.js';
import { SimBus } from '../../../simulator/world/sim-bus.js';
import type { World } from '../../../simulator/world/world.js';

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
export const SERVER_NAMES = { dnsNames: ['localhost'], addresses: [] };

/** Checks the credentials that a component currently uses. */
export type RenewalCheck = () => void | Promise<void>;

class CountingStore extends MemoryStore {
  logReads = 0;

  override readLog(...args: Parameters<MemoryStore['readLog']>): ReturnType<MemoryStore['readLog']> {
    this.logReads++;
    return super.readLog(...args);
  }
}

export class AgingCluster {
  readonly bus = new SimBus({ latencyMs: () => 1, eventDelayMs: () => 1 });
  readonly store: CountingStore;
  process!: Awaited<ReturnType<typeof startProcess>>;
  commits = 0;
  #starts = 0;

  constructor(
    readonly world: World,
    private readonly directory: string,
  ) {
    const { clock, turn } = world.life('disk');
    this.store = new CountingStore({ clock, turn, incarnation: 'disk', onDurable: () => void this.commits++ });
  }

  /** Kills the running process, if there is one. */
  async start(): Promise<void> {
    const name = `control-plane#${++this.#starts}`;
    if (this.#starts > 1) {
      this.store.crash();
      this.process.life.kill();
      this.store.reopen(name);
    }
    this.process = await startProcess(this.world, this.store, this.bus, name);
    await this.pass(0);
  }

  /** Jumps by `ms`, and then runs for a second. */
  async pass(ms: number): Promise<void> {
    this.world.jump(ms);
    await sleep(this.world.nature.clock, 1_000);
  }

  /** The context of a further process, which never restarts. Its data directory is real. */
  createContext(name: string): ProcessContext {
    const life = this.world.life(name);
    const dataDirectory = path.join(this.directory, name);
    mkdirSync(dataDirectory);
    const ports = { clock: life.clock, turn: life.turn, random: this.world.random(name), logger: loggerOf(life) };
    const progress = { print: (line: string) => this.world.trace.add(`${name}: ${line}`) };
    return {
      ...ports,
      progress,
      metrics: new ProcessMetrics(),
      dataDirectory,
      cleanups: [],
    } as unknown as ProcessContext;
  }

  portsYearsAgo(years: number) {
    const [past, random] = [this.world.life('past'), this.world.random(`past ${years}`)];
    past.clockOffsetMs = -years * 365 * DAY_MS;
    return { clock: past.clock, random };
  }

  expectDaysLeft(daysMin: number, pems: Readonly<Record<string, string>>): void {
    for (const [name, pem] of Object.entries(pems)) {
      const days = Math.floor((validityOf(pem).notAfterMs - this.world.nowMs) / DAY_MS);
      this.expect('certificates are renewed in time', days >= daysMin, `${name} has ${days} days left`);
    }
  }

  /** The token must be valid, and outlast the next ten minutes. */
  async expectFreshToken(name: string, token: string): Promise<void> {
    const { exp }: { exp: number } = JSON.parse(Buffer.from(token.split('.')[1]!, 'base64url').toString());
    const minutes = Math.floor((exp * 1_000 - this.world.nowMs) / 60_000);
    this.expect('tokens are renewed in time', minutes >= 10, `${name} has ${minutes} minutes left`);
    this.expect('renewed tokens are valid', await this.process.tokens.verify(token), `${name} is rejected`);
  }

  expect(invariant: string, holds: unknown, detail: string): void {
    if (!holds) this.world.broken(invariant, `on day ${Math.floor(this.world.elapsedMs / DAY_MS)}: ${detail}`);
  }
}

async function startProcess(world: World, disk: MemoryStore, bus: SimBus, name: string) {
  const life = world.life(name);
  const { clock, turn } = life;
  const [store, random, logger] = [life.scoped(disk), world.random(name), loggerOf(life)];
  const container = createContainer({ clock, turn, random, store, logger, bus: bus.of(life), incarnation: name });
  const controlPlane = container.resolve(ControlPlane);
  await controlPlane.start(actorTypes);
  const [{ caches }, client] = [controlPlane, controlPlane.clients.clientFor('gateway')];
  let certificates = await new Certificates(store, clock, random).ensure(SERVER_NAMES);
  const tokens = await ServiceAccountTokens.open(
    store,
    clock,
    random,
    container.resolve(BoundObjectChecker).createCheck(),
  );
  const frontProxy = container.resolve(CachedFrontProxy);
  const facts = {
    get caCertificatePem() {
      return certificates.ca.certificatePem;
    },
    rangesSeed: firstPemOf(certificates.ca),
    tokens: podTokens(tokens, caches),
    csrSigner: inertCa,
    frontProxy,
  };
  await controlPlane.ensure(
    bootstrapObjects({ ...facts, apiHost: '127.0.0.1', apiPort: 6443, serviceAddress: '10.96.0.1' }),
  );
  await controlPlane.run(container.resolve(ClusterActors).definitions(facts), []);
  const controllers = await controlPlane.hostControllers(container.resolve(ClusterControllers).shards(facts));
  const onRenewed = (next: ClusterCertificates) => publishCa((certificates = next), controllers, client);
  followCertificates(certificates, { clock, logger, cleanups: [] }, onRenewed);
  const links = () => controlPlane['actors'].names('node-link');
  return { life, links, caches, client, controllers, tokens, frontProxy, certificates: () => certificates };
}

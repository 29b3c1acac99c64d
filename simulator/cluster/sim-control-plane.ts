/**
 * One run of the control-plane process: everything from the store to the gateway's core, assembled as by `npm start`,
 * without sockets or disks.
 */
import { ApiServerFactory } from '../../server/api/api-server.js';
import { ClusterControllers } from '../../server/wiring/cluster-controllers.js';
import { actorTypes, ClusterActors } from '../../server/wiring/cluster-actors.js';
import { ControlPlane } from '../../server/control-plane/control-plane.js';
import { GatewayCore } from '../../gateway/gateway-server.js';
import { OfferedTypes } from '../../gateway/offered/offered-types.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { CommitEntry, SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { bootstrapObjects } from '../../schemas/kinds/core/bootstrap-objects.js';
import { createContainer } from '../../server/wiring/wiring.js';
import type { SimProcess } from '../world/sim-process.js';
import type { SimBus } from '../world/sim-bus.js';
import type { ConnectEngine } from '../../features/logs/engines/connect-engine.js';
import type { HelmSession } from '../../features/helm/helm-runner.js';
import type { Controller } from '../../runtime/reconcile/controller.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { PostJson } from '../../runtime/webhooks/post-json.js';
import type { Authorization } from '../../server/auth/authorization.js';
import { LiveViews } from '../../runtime/views/live-views.js';
import { FIXED_CA, frontProxy, inertCa } from './stand-ins.js';
import type { Containment } from '../../runtime/containment/containment.js';
import { bundles } from '../../server/api/served-extensions.js';
import type { Delegation } from '../../gateway/access/delegation.js';
import { helmFeature } from '../../features/helm/helm-feature.js';
import { logsFeature } from '../../features/logs/logs-feature.js';

/** The points in a commit or in startup at which the process may crash. */
export type CrashPoint = 'before commit' | 'in commit' | 'before answer' | 'in start';

export interface ControlPlaneDependencies {
  readonly life: SimProcess;
  readonly bus: SimBus;
  readonly store: SnapshotStore;
  /** Adds a layer, such as encryption, that lives and dies with the process. */
  readonly wrapStore?: ((store: SnapshotStore, life: SimProcess) => Promise<SnapshotStore>) | undefined;
  readonly connectEngine?: ConnectEngine | undefined;
  readonly openHelmSession?: ((delegation: Delegation, parent: SimProcess) => HelmSession) | undefined;
  /** Loads what is set aside, and starts a model of the watchdog. */
  readonly startContainment?: ((life: SimProcess, store: SnapshotStore) => Promise<Containment>) | undefined;
  /** Without it, every user has full access. */
  readonly authorization?: Authorization | undefined;
  /** Whether the CRDs that come with Troupe are installed on first use. */
  readonly offersTypes?: boolean;
  readonly fastReplacement?: 'on' | undefined;
  /** Calls admission webhooks. */
  readonly postToWebhook?: PostJson | undefined;
  /** Wraps each controller, to check what it writes. */
  readonly wrapController?: ((controller: Controller, caches: ResourceCaches) => Controller) | undefined;
  /** Called at each crash point. Returns true if the process crashes there. */
  readonly diesAt: (point: CrashPoint) => boolean;
  /** Called when a commit's outcome is unknown. With the embedded store, the process must then exit. */
  readonly onUnknown: () => void;
  /** Whether a flush has failed. No later flush is acknowledged. */
  readonly isDiskBroken: () => boolean;
}

export class SimControlPlane {
  readonly life: SimProcess;
  gateway: GatewayCore | undefined;
  controlPlane: ControlPlane | undefined;
  /** As this process sees it: its calls end when the process dies. */
  store: SnapshotStore | undefined;

  constructor(private readonly parts: ControlPlaneDependencies) {
    this.life = parts.life;
  }

  /** Resolves once the process serves requests. Never settles if it crashes during startup. */
  async start(): Promise<void> {
    const { life, bus, authorization, postToWebhook, wrapController } = this.parts;
    const { clock, turn, world } = life;
    const random = world.random(`${life.name} chance`);
    const raw = life.scoped(this.#dyingStore(), ['readWithNeighbours']);
    const store = this.parts.wrapStore ? await this.parts.wrapStore(raw, life) : raw;
    this.store = store;
    const logger = loggerOf(life);
    const { openHelmSession } = this.parts;
    const helm = openHelmSession && (async (delegation: Delegation) => openHelmSession(delegation, life));
    const ports = {
      clock,
      turn,
      random,
      store,
      logger,
      bus: bus.of(life),
      incarnation: random.uuid(),
      plugins: authorization?.plugins,
      simulatedFeatures: [helmFeature(helm), logsFeature(this.parts.connectEngine)],
      postToWebhook,
      containment: this.parts.startContainment && (await this.parts.startContainment(life, store)),
    };
    const container = createContainer(ports);
    const controlPlane = container.resolve(ControlPlane);
    await controlPlane.start(actorTypes);
    this.controlPlane = controlPlane;
    if (authorization) await authorization.follow(container.resolve(LiveViews));
    const options = container.resolve(ApiServerFactory).gatewayOptions();
    const offered = this.parts.offersTypes ? new OfferedTypes(options, bundles) : undefined;
    this.gateway = new GatewayCore({ ...options, offered, authorizer: authorization?.authorizer });
    await controlPlane.ensure(
      bootstrapObjects({
        caCertificatePem: FIXED_CA,
        apiHost: '127.0.0.1',
        apiPort: 6443,
        serviceAddress: '10.96.0.1',
      }),
    );
    const tokens = { issue: async () => ({ token: 'simulated', expiresAtMs: clock.now() + 3_600_000 }) };
    const facts = {
      caCertificatePem: FIXED_CA,
      tokens,
      csrSigner: inertCa,
      frontProxy,
      fastReplacement: this.parts.fastReplacement,
    };
    const controllers = container
      .resolve(ClusterControllers)
      .shards(facts)
      .flatMap(({ create }) => create())
      .map((controller) => wrapController?.(controller, controlPlane.caches) ?? controller);
    await controlPlane.run(container.resolve(ClusterActors).definitions(facts), controllers);
  }

  /** Wraps the store with the crash points. */
  #dyingStore(): SnapshotStore {
    const { store, life, diesAt, onUnknown, isDiskBroken } = this.parts;
    const dies = (point: CrashPoint): boolean => !life.isAlive || diesAt(point);
    return new Proxy(store, {
      get: (target, name) => {
        const member = Reflect.get(target, name, target) as unknown;
        if (typeof member !== 'function') return member;
        if (name === 'commitAll') return (batches: ReadonlyMap<string, readonly CommitEntry[]>) => commit(batches);
        if (name === 'claim' || name === 'load') {
          return (...args: unknown[]) =>
            dies('in start') ? new Promise(() => {}) : (Reflect.apply(member, target, args) as unknown);
        }
        return (...args: unknown[]) => Reflect.apply(member, target, args) as unknown;
      },
    });

    async function commit(batches: ReadonlyMap<string, readonly CommitEntry[]>) {
      if (isDiskBroken() || dies('before commit')) return new Promise<never>(() => {});
      const answer = store.commitAll(batches);
      if (dies('in commit')) return new Promise<never>(() => {});
      const outcomes = await answer;
      if (dies('before answer')) return new Promise<never>(() => {});
      if (
        [...outcomes.values()].some((outcome) => outcome instanceof Error && outcome.name === 'UnknownOutcomeError')
      ) {
        onUnknown();
        return new Promise<never>(() => {});
      }
      return outcomes;
    }
  }
}

/** Logging an error violates an invariant: no simulated fault may cause one. */
export function loggerOf(life: SimProcess): Logger {
  const { world } = life;
  const note = (level: string) => (fields: Record<string, unknown>, message: string) => {
    if (life.isAlive) world.trace.add(`${life.name} ${level}: ${message} ${textOf(fields)}`);
  };
  return {
    debug() {},
    info() {},
    warn: note('warns'),
    error: (fields, message) => {
      if (life.isAlive) world.broken('nothing logs an error', `${life.name}: ${message} ${textOf(fields)}`);
    },
  };
}

const textOf = (fields: Record<string, unknown>): string =>
  Object.entries(fields)
    .map(([name, value]) => `${name}=${value instanceof Error ? value.stack : String(value)}`)
    .join(' ');

/**
 * The environment of the full simulation: several hosts with complete control planes, gateways, nodes, one store and
 * one bus.
 */
import { SimulatedNetwork } from '../../../node-agent/containers/simulated-network.js';
import { controllerType } from '../../../runtime/snapshots/slots.js';
import { Placement } from '../../../runtime/shards/placement.js';
import { storedKinds } from '../../../schemas/kind-registry.js';
import { actorTypes } from '../../../server/wiring/cluster-actors.js';
import type { Phase } from '../hosts/host-faults.js';
import { StoreServer } from '../hosts/store-server.js';
import { FaultyBus } from '../world/faulty-bus.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { World } from '../../../simulator/world/world.js';
import { hostOf } from '../../../runtime/snapshots/incarnation.js';
import { FullAudit } from './full-audit.js';
import { FullFaults } from './full-faults.js';
import { FullGateway } from './full-gateway.js';
import { FullHost } from './full-host.js';
import { FullMachine } from './full-machine.js';
import { type Noticed, reservationsOf } from './reservations.js';
import { StoredLayout } from '../hosts/stored-layout.js';
import { checkRoutedCaches } from './routing-audit.js';

/** Longer than the response to a bind takes without faults. */
const RESERVED_MS = 1_000;
const LOOK_MS = 250;

export interface Sizes {
  readonly hosts: number;
  readonly gateways: number;
  readonly machines: number;
}

export class FullWorld {
  readonly audit: FullAudit;
  readonly faults: FullFaults;
  readonly bus: FaultyBus;
  readonly server: StoreServer;
  readonly hosts = new Map<string, FullHost>();
  readonly gateways: readonly FullGateway[];
  readonly machines = new Map<string, FullMachine>();
  onPhase: (life: SimProcess, phase: Phase) => void = () => {};
  onAwarded: (host: FullHost) => void = () => {};
  onBound: (key: string) => void = () => {};

  constructor(
    readonly world: World,
    { hosts, gateways, machines }: Sizes,
  ) {
    this.audit = new FullAudit(world);
    this.faults = new FullFaults(world);
    this.bus = new FaultyBus(this.faults);
    this.server = new StoreServer(world, this.faults, this.audit, (life, phase) => this.onPhase(life, phase));
    this.server.layout = new StoredLayout();
    for (let i = 1; i <= hosts; i++) {
      const host = new FullHost(`host-${i}`, world, this.bus, this.server, (one, what) => this.#noticed(one, what));
      this.hosts.set(host.name, host);
    }
    this.gateways = Array.from(
      { length: gateways },
      (_, i) => new FullGateway(`gateway-${i + 1}`, world, this.bus, this.server),
    );
    const network = new SimulatedNetwork();
    for (let i = 1; i <= machines; i++) {
      const all = () => this.machines.values();
      const { audit, bus, faults } = this;
      const machine = new FullMachine(`node-${i}`, `10.0.0.${i}`, world, bus, network, audit, faults, all);
      this.machines.set(machine.name, machine);
    }
    this.audit.witness = {
      reachableSinceMs: (node) => this.machines.get(node)?.reachableSinceMs,
      bound: (_uid, key) => this.onBound(key),
    };
    this.#look();
  }

  /** The view of the cluster that the convergence check uses. */
  get judged() {
    const { audit, machines } = this;
    return { serving: this.gateways.every(({ isReady }) => isReady) || undefined, machines, auditor: audit };
  }

  startAll(): void {
    for (const host of this.hosts.values()) host.start();
    for (const gateway of this.gateways) gateway.start();
    for (const machine of this.machines.values()) machine.startAgent();
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.world.schedule(this.world.nature, ms, resolve);
    });
  }

  /** Lists the shards that are not served by their preferred host. */
  async misplaced(names = [...this.hosts.keys()]): Promise<string[]> {
    const { running } = this.hosts.get(names[0]!)!;
    const controllers = running?.controllers.types ?? [controllerType('none')];
    const placement = running?.placement ?? new Placement(new Map());
    const problems: string[] = [];
    for (const type of [...storedKinds.map((kind) => kind.type), ...actorTypes, ...controllers]) {
      for (let slot = 0; slot < placement.slotsOf(type); slot++) {
        const { token } = await this.server.truth.owner(type, slot);
        const wanted = placement.hostOf(names, type, slot)!;
        const held = this.hosts.get(wanted)?.running?.shards.token(type, slot);
        if (!token || hostOf(token.incarnation) !== wanted || held?.epoch !== token.epoch)
          problems.push(`${type}#${slot}: ${token?.incarnation ?? 'nobody'} for ${wanted}`);
      }
    }
    return problems;
  }

  /** Lists reservations still held for pods whose outcome is known. Valid only while there are no faults. */
  leaked(): string[] {
    const leaks: string[] = [];
    for (const host of this.hosts.values()) {
      for (const { uid, node, bidder } of host.life ? reservationsOf(host.life.clock) : []) {
        const fateMs = this.audit.fateMs(uid);
        if (fateMs !== undefined && this.world.elapsedMs - fateMs > RESERVED_MS)
          leaks.push(
            `${host.name}: bidder/${bidder} holds room on ${node} for ${uid}, known since ${Math.round(fateMs)} ms`,
          );
      }
    }
    return leaks;
  }

  #noticed(host: FullHost, what: Noticed): void {
    this.audit.count(what === 'hold' ? 'hold after a raise' : what);
    if (what === 'award') this.onAwarded(host);
  }

  #look(): void {
    for (const machine of this.machines.values()) machine.look();
    checkRoutedCaches(this);
    this.world.schedule(this.world.nature, LOOK_MS, () => this.#look());
  }
}

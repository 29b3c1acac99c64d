/** Runs any number of simulated nodes in one process. They share one heartbeat timer and one network. */
import type { Bus } from '../../bus/bus.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import type { Turn } from '../../runtime/process/turn.js';
import { SimulatedNetwork } from '../containers/simulated-network.js';
import { SimulatedRuntime, type SimulatedRuntimeOptions } from '../containers/simulated-runtime.js';
import { SimulatedTransport } from '../containers/simulated-transport.js';
import { SimulatedVolumes } from '../volumes/simulated-volumes.js';
import { type AgentState, MemoryAgentState } from './agent-state.js';
import { SharedHeartbeat } from './heartbeat-schedule.js';
import type { NodeAgentOptions } from './agent-dependencies.js';
import type { LoadHousekeeping } from './lazy-housekeeping.js';
import { NodeAgent } from './node-agent.js';
import type { NodeOptions } from './node-status.js';
import type { Contained } from '../../runtime/containment/containment.js';
import type { AgentFeatures } from './agent-features.js';
import type { SimulatedSiteNetwork } from '../healing/simulated-site-network.js';
import type { LoadHealing } from './lazy-healing.js';

export const SIMULATED_DISK = '1Ti';

type MachineOptions = Omit<SimulatedRuntimeOptions, 'clock' | 'random' | 'network'>;

export interface SimulatedFleetDependencies extends Contained {
  readonly bus: Bus;
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly logger: Logger;
  /** Options for all nodes. */
  readonly options?: NodeAgentOptions;
  /** Housekeeping for all nodes. Simulated nodes never run out of resources by themselves. */
  readonly loadHousekeeping?: LoadHousekeeping | undefined;
  readonly machine?: MachineOptions;
  readonly createLogs?: AgentFeatures['createLogs'];
  readonly createFaults?: AgentFeatures['createFaults'];
  readonly createBackups?: AgentFeatures['createBackups'];
}

/** The settings in which one node differs from the rest of its fleet. */
export interface SimulatedShape {
  readonly node?: NodeOptions;
  readonly machine?: MachineOptions;
}

/** A simulated machine, which outlives its agent. */
export interface SimulatedMachine {
  readonly name: string;
  readonly runtime: SimulatedRuntime;
  readonly volumes: SimulatedVolumes;
  readonly state: AgentState;
  readonly shape: SimulatedShape;
  agent: NodeAgent;
}

/** Generous, so that the scheduler's resource accounting is what limits a simulated node. */
const PODS_MAX = 1_000;

/**
 * Limits concurrent registrations. Thousands at once would wait for each other's commits until their requests time out.
 */
const REGISTERING_MAX = 256;

export class SimulatedFleet {
  readonly machines = new Map<string, SimulatedMachine>();
  readonly #network = new SimulatedNetwork();
  readonly #heartbeats: SharedHeartbeat;
  /** Simulated machines get a new ID at every start. */
  readonly #machineId: string;
  #siteNetwork: SimulatedSiteNetwork | undefined;

  constructor(private readonly deps: SimulatedFleetDependencies) {
    this.#heartbeats = new SharedHeartbeat(deps.clock);
    this.#machineId = `simulated-${deps.clock.now()}`;
  }

  /** Creates the machines and starts their agents. Resolves when all have registered. */
  async start(names: readonly string[], shapeOf?: (index: number) => SimulatedShape): Promise<void> {
    let next = 0;
    const addNext = async (): Promise<void> => {
      while (next < names.length) {
        const index = next++;
        await this.add(names[index]!, shapeOf?.(index));
      }
    };
    await Promise.all(Array.from({ length: Math.min(REGISTERING_MAX, names.length) }, addNext));
  }

  /** Adds one machine and starts its agent. */
  async add(name: string, shape: SimulatedShape = {}): Promise<SimulatedMachine> {
    const { clock, random, machine } = this.deps;
    const runtime = new SimulatedRuntime({ ...machine, ...shape.machine, clock, random, network: this.#network });
    const volumes = new SimulatedVolumes();
    const state = new MemoryAgentState();
    const made = { name, runtime, volumes, state, shape, agent: undefined as unknown as NodeAgent };
    made.agent = this.#agentOf(made);
    this.machines.set(name, made);
    await made.agent.start();
    return made;
  }

  /** Restarts a machine's agent. Its containers keep running. */
  async restartAgent(name: string): Promise<void> {
    const machine = this.machines.get(name);
    if (!machine) return;
    await machine.agent.stop();
    machine.agent = this.#agentOf(machine);
    await machine.agent.start();
  }

  /** Idempotent. */
  async stop(): Promise<void> {
    await Promise.all([...this.machines.values()].map(({ agent }) => agent.stop()));
  }

  readonly #loadHealing: LoadHealing = async (agent) => {
    const { SimulatedSiteNetwork: Network } = await import('../healing/simulated-site-network.js');
    return (this.#siteNetwork ??= new Network(this.deps.clock)).join(agent);
  };

  #agentOf({ name, runtime, volumes, state, shape }: Omit<SimulatedMachine, 'agent'>): NodeAgent {
    const { bus, clock, random, turn, logger, options, loadHousekeeping } = this.deps;
    // A restarted agent keeps its machine's address.
    const index = (this.machines.has(name) ? [...this.machines.keys()].indexOf(name) : this.machines.size) + 1;
    const address = `10.0.${(index >> 8) & 255}.${index & 255}`;
    return new NodeAgent({
      nodeName: name,
      bus,
      runtime,
      volumes,
      transport: new SimulatedTransport(this.#network, runtime),
      clock,
      random,
      turn,
      logger,
      containment: this.deps.containment,
      dataStore: state,
      ...(loadHousekeeping && { loadHousekeeping }),
      createLogs: this.deps.createLogs,
      createFaults: this.deps.createFaults,
      createBackups: this.deps.createBackups,
      loadHealing: this.#loadHealing,
      heartbeats: this.#heartbeats,
      resume: (pods) => runtime.resume(pods),
      options: {
        podsMax: PODS_MAX,
        nodeEvents: false,
        machineId: this.#machineId,
        addresses: [
          { type: 'InternalIP', address },
          { type: 'Hostname', address: name },
        ],
        ...options,
        ...shape.node,
        capacity: { 'ephemeral-storage': SIMULATED_DISK, ...options?.capacity, ...shape.node?.capacity },
        labels: { 'node.troupe.dev/simulated': 'true', ...options?.labels, ...shape.node?.labels },
      },
    });
  }
}

/** A simulated node with an address, whose disk can be copied to another. */
import type { NodeAgentDependencies } from '../../../node-agent/node/agent-dependencies.js';
import { MemoryAgentState } from '../../../node-agent/node/agent-state.js';
import type { NodeAgent } from '../../../node-agent/node/node-agent.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { Cluster } from '../cluster.js';
import { SiteMachine } from '../sites/site-machine.js';

export class ClonedMachine extends SiteMachine {
  /** Why the control plane refused the last registration. */
  refusal: string | undefined;
  readonly #disk = new MemoryAgentState();

  constructor(
    name: string,
    cluster: Cluster,
    private readonly node: string,
    readonly address: string,
  ) {
    super(name, cluster, { cpuCores: 4, rate: 1 });
  }

  async copyDiskOf(original: ClonedMachine): Promise<void> {
    await this.#disk.save((await original.#disk.load())!);
  }

  async runningContainers(): Promise<readonly string[]> {
    const { containers } = await this.runtime.list();
    return containers.filter(({ state }) => state === 'running').map(({ id }) => id);
  }

  protected override createAgent(deps: NodeAgentDependencies, life: SimProcess): NodeAgent {
    const options: NodeAgentDependencies['options'] = {
      ...deps.options,
      addresses: [{ type: 'InternalIP', address: this.address }],
      onRefusal: (refusal) => (this.refusal = refusal?.message),
    };
    return super.createAgent({ ...deps, nodeName: this.node, dataStore: life.scoped(this.#disk), options }, life);
  }
}

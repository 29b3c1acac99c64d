/** A simulated node whose agent can report an unsupported version, and then omits the fields that such agents do. */
import type { Bus } from '../../../bus/bus.js';
import type { NodeAgentDependencies } from '../../../node-agent/node/agent-dependencies.js';
import type { NodeAgent } from '../../../node-agent/node/node-agent.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import { SiteMachine } from '../sites/site-machine.js';

const OMITTED: Readonly<Record<string, readonly string[]>> = {
  register: ['claim', 'actor'],
  heartbeat: ['isHolder', 'actor', 'storeGeneration'],
  resume: ['incarnation', 'podDigests'],
};

function withOutdatedMessages(bus: Bus): Bus {
  const ask: Bus['ask'] = (subject, request, options) => {
    const omitted = OMITTED[request.method];
    if (!omitted) return bus.ask(subject, request, options);
    const fields = Object.entries(request.message as object).filter(([name]) => !omitted.includes(name));
    return bus.ask(subject, { ...request, message: Object.fromEntries(fields) }, options);
  };
  // It does not answer as the holder of its Node either.
  return { ...bus, ask, serveGather: () => ({ unsubscribe: () => {} }) };
}

export class OutdatedMachine extends SiteMachine {
  /** Applies from the agent's next start. */
  isOutdated = false;

  async runningContainers(): Promise<readonly string[]> {
    const { containers } = await this.runtime.list();
    return containers.filter(({ state }) => state === 'running').map(({ id }) => id);
  }

  protected override createAgent(deps: NodeAgentDependencies, life: SimProcess): NodeAgent {
    if (!this.isOutdated) return super.createAgent(deps, life);
    const options = { ...deps.options, version: 'v1.37.0+troupe.0.2.0' };
    return super.createAgent({ ...deps, bus: withOutdatedMessages(deps.bus), options }, life);
  }
}

/** Isolates pods, drops or delays their packets and freezes them, for chaos experiments. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentFaults, AgentView } from '../../node-agent/node/agent-features.js';
import { activePodFaults } from '../../schemas/chaos/active-pod-faults.js';
import type { PodFaultQuery } from '../../schemas/chaos/pod-faults-api.js';
import type { Feature, NodeContext } from '../feature.js';
import type { NodeFaults } from './node-faults.js';

export const podFaultsFeature = (): Feature => ({
  name: 'pod-faults',
  queries: {
    'POST /troupe/v1/pod-faults': async (call) => (await import('./relay-fault.js')).relayFault(call),
    'DELETE /troupe/v1/pod-faults': async (call) => (await import('./relay-fault.js')).relayFault(call),
  },
  node: async (context) => ({ createFaults: (agent) => createLazyFaults(context, agent) }),
});

function createLazyFaults({ dataDirectory, machine }: NodeContext, agent: AgentView): AgentFaults {
  let faults: NodeFaults | undefined;
  const records = () => join(dataDirectory, 'frozen-pods');
  const loadInjector = async () =>
    new (await import('./linux-injector.js')).LinuxInjector(agent, records(), machine?.startAsRoot);
  const loadFaults = async (): Promise<NodeFaults> => {
    const [{ NodeFaults }, injector] = [await import('./node-faults.js'), await loadInjector()];
    return (faults ??= new NodeFaults(agent, injector));
  };
  return {
    async query(request, send) {
      if (!machine) throw new Error('the node is simulated, so its pods have no processes or network: use `kill pod`');
      await send([await (await loadFaults()).handle(request as PodFaultQuery)]);
    },
    adopt(worker, status) {
      const listed = activePodFaults({ status }, agent.clock.now());
      if (!machine || listed.length === 0) return;
      loadFaults()
        .then((loaded) => loaded.adopt(worker, listed))
        .catch(({ message }: Error) => agent.logger.warn({ error: message }, "failed to take over a pod's faults"));
    },
    async start() {
      if (machine && existsSync(records())) await (await loadInjector()).thawRecorded();
    },
    active: () => faults,
  };
}

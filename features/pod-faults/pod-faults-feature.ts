/** Isolates pods, drops their packets and freezes them, for chaos experiments. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentFaults, AgentView } from '../../node-agent/node/agent-features.js';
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
  return {
    async query(request, send) {
      if (!machine) throw new Error('the node is simulated, so its pods have no processes or network: use `kill pod`');
      const [{ NodeFaults }, injector] = [await import('./node-faults.js'), await loadInjector()];
      await send([await (faults ??= new NodeFaults(agent, injector)).handle(request as PodFaultQuery)]);
    },
    async start() {
      if (machine && existsSync(records())) await (await loadInjector()).thawRecorded();
    },
    active: () => faults,
  };
}

/** A simulated node with a log archive and a file of cursors, which both outlive its agent. */
import type { SavedCursors } from '../../../features/logs/shipping/sink-cursors.js';
import type { LogReader } from '../../../features/logs/archive/log-archive.js';
import type { NodeAgentDependencies } from '../../../node-agent/node/agent-dependencies.js';
import { NodeAgent } from '../../../node-agent/node/node-agent.js';
import type { Saved } from '../../../node-agent/node/site-store.js';
import { MemoryLogs } from '../../harness/stage/memory-logs.js';
import type { Cluster } from '../cluster.js';
import { SiteMachine } from '../sites/site-machine.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import { TOKEN } from './sim-engine.js';
import { NodeLogs } from '../../../features/logs/archive/node-logs.js';

export class SinkMachine extends SiteMachine {
  readonly logs = new MemoryLogs();
  hasSeenToken = false;
  #cursors: SavedCursors | undefined;
  readonly #connectEngine: Cluster['connectEngine'];

  constructor(name: string, cluster: Cluster) {
    super(name, cluster, { cpuCores: 4, rate: 1 });
    this.#connectEngine = cluster.connectEngine;
  }

  protected override createAgent(deps: NodeAgentDependencies, life: SimProcess): NodeAgent {
    const sinkCursors = life.scoped<Saved<SavedCursors>>({
      load: async () => this.#cursors,
      save: async (cursors) => void (this.#cursors = cursors),
    });
    const ask: typeof deps.bus.ask = async (...request) => {
      const reply = await deps.bus.ask(...request);
      this.hasSeenToken ||= JSON.stringify(reply ?? null).includes(TOKEN);
      return reply;
    };
    const reader: LogReader = {
      runs: (which) => life.scoped(this.logs).runs(which),
      read: (...request) => life.scoped(this.logs).read(...request),
      onChange: (listener) => this.logs.onChange((ids) => void (life.isAlive && listener(ids))),
    };
    return new NodeAgent({
      ...deps,
      bus: { ...deps.bus, ask },
      createLogs: (agent) =>
        Object.assign(new NodeLogs({ ...agent, sinkCursors, connectEngine: this.#connectEngine }), reader),
    });
  }
}

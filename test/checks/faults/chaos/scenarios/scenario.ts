/** A long-running scenario: its cluster size, traffic, actions and pass criteria. */
import type { RunScene } from '../chaos-run.js';
import type { ClusterSize } from '../cluster/chaos-cluster.js';
import type { TrafficSize } from '../traffic/traffic.js';

export interface Scenario {
  readonly about: string;
  readonly size: ClusterSize;
  readonly traffic: TrafficSize;
  /** Runs the scenario, and reports violations to the scene's verdict. */
  readonly act: (scene: RunScene) => Promise<void>;
}

export const usualSize: ClusterSize = { hosts: 3, gateways: 2, agents: 3, nodesPerAgent: 2 };
export const usualTraffic: TrafficSize = { writers: 6, names: 40, thinkMs: 80 };

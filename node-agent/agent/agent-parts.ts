/** What an agent is made of: the ports to its machine and to the bus, and how it is set up. */
import type { Bus } from '../../bus/bus.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import type { Turn } from '../../runtime/process/turn.js';
import type { Pod } from '../../schemas/meta/object.js';
import type { ContainerRuntime, ContainerState, Sandbox } from '../containers/container-runtime.js';
import type { ClusterDns } from '../network/resolv-conf.js';
import type { ProbeTransport } from '../probes/probe-transport.js';
import type { PodVolumes } from '../volumes/pod-volumes.js';
import type { AgentState } from './agent-state.js';
import type { HeartbeatSchedule } from './heartbeat-schedule.js';
import type { OpenCare } from './late-care.js';
import type { NodeOptions } from './node-status.js';
import type { PodServices } from './pod-services.js';
import type { HostAccess } from './node-streams.js';

export interface NodeAgentOptions extends NodeOptions {
  readonly clusterDomain?: string;
  readonly clusterDns?: ClusterDns;
  /** Events about the node itself; on unless false. */
  readonly nodeEvents?: boolean;
  /** What pods are told of the API (KUBERNETES_SERVICE_HOST …). */
  readonly apiService?: { readonly host: string; readonly port: number };
  /** Pods are told of the Services of their namespace; off unless true. */
  readonly serviceLinks?: boolean;
  /** Called with the reason for each further failure, once `start` has tried in vain for seconds. */
  readonly onRefusal?: (error: Error) => void;
}

export interface NodeAgentParts {
  readonly nodeName: string;
  readonly bus: Bus;
  readonly runtime: ContainerRuntime;
  readonly volumes: PodVolumes;
  /** How probes and hooks reach pods: NetworkProbeTransport, or the simulated runtime itself. */
  readonly transport: ProbeTransport;
  readonly devices?: PodServices['devices'];
  readonly isCountedOn?: PodServices['isCountedOn'];
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly logger: Logger;
  readonly dataStore: AgentState;
  readonly heartbeats?: HeartbeatSchedule;
  /** Simulated machines only: takes up again what the control plane knows to run, before the first pods begin. */
  readonly resume?: (pods: readonly Pod[]) => {
    readonly sandboxes: readonly Sandbox[];
    readonly containers: readonly ContainerState[];
  };
  /** Absent for simulated machines. */
  readonly host?: HostAccess;
  /** Likewise. */
  readonly care?: OpenCare;
  readonly options?: NodeAgentOptions;
}

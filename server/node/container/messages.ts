/** What `troupe up` and the process in the node's container send each other. Both are always of the same build. */
import type { StallLimitFlag } from '../../flags/containment-flags.js';
import type { MachineDependencies } from '../machine.js';
import type { MachineChoice } from '../resolve-machine-options.js';
import type { LogCursors, LogPiece } from './log-mirror.js';

/** Where the container has the engine's socket. */
export const ENGINE_SOCKET = '/engine.sock';
/** Where the container has the node's volume. */
export const VOLUME_MOUNT = '/volume';
/** Where the container has Troupe's files. */
export const INSTALLATION = '/opt/troupe';

/** The argument of the call `start`, which returns once the node is registered. */
export interface NodeStart {
  readonly choice: MachineChoice & StallLimitFlag;
  readonly context: Pick<
    MachineDependencies,
    'clusterId' | 'serviceRange' | 'services6' | 'network' | 'controlPlaneEndpoints'
  > & {
    readonly name: string;
  };
  readonly clientHost: string;
  readonly isIngressProxyOff: boolean;
  /** Whether pods get a route to the API. */
  readonly hasPodsApi: boolean;
}

/** The argument of the call `poll`, which also shows the container that `troupe up` is alive. */
export type NodePoll = readonly LogPiece[];

export interface NodePollReply {
  /** The TCP ports to offer on the user's loopback address. */
  readonly ports: readonly number[];
  readonly cursors: LogCursors;
}

/** The argument of the call `open-server`: the container listens on behalf of the API server. */
export interface RelayedServer {
  readonly kind: 'api' | 'kubelet';
  readonly address: string;
  readonly port: number;
}

export interface BridgeAddress {
  readonly ip: string;
  readonly mac: string;
}

/** While a node is cut off, the nodes that it still reaches. Otherwise undefined. */
export type Isolation = readonly BridgeAddress[] | undefined;

/** The argument of the call `start` in a distributed cluster, which returns once the node has tested its data path. */
export interface DistributedNodeStart {
  /** The flags of `troupe node-agent`, except for the data directory and those for NATS. */
  readonly flags: readonly string[];
  readonly busKey: string;
  readonly busCertificate: string;
}

/** The reply to `poll` in a distributed cluster, whose argument is the node's Isolation. */
export interface DistributedNodePollReply {
  readonly pid: number;
  /** The TCP ports to offer on the user's loopback address. Absent until the agent has started. */
  readonly ports?: readonly number[] | undefined;
}

/** Ends the output of a command other than the agent, once it has succeeded. */
export const DONE = 'done\n';

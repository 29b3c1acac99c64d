/** The node or nodes of this process: the machine's agent over Docker, or simulated ones. */
import { hostname } from 'node:os';
import { type Bus, NoResponderError } from '../../bus/bus.js';
import type { NodeAgentOptions } from '../../node-agent/node/agent-parts.js';
import type { SimulatedShape } from '../../node-agent/node/simulated-fleet.js';
import type { Threshold } from '../../node-agent/housekeeping/thresholds.js';
import type { CredentialProvider } from '../../node-agent/containers/credential-providers.js';
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';
import type { UpstreamChoice } from '../../node-agent/dns/upstream-servers.js';
import type { ServiceDriver } from '../../node-agent/network/services/service-driver.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import type { Turn } from '../../runtime/process/turn.js';
import { FLAG_LABELS_ANNOTATION } from '../../schemas/kinds/core/node-labels.js';
import { STANDS_IN_FOR } from '../../schemas/kinds/storage/folder-volumes.js';
import { dns1123Subdomain, labelValue } from '../../schemas/meta/names.js';
import type { EdgeFlags } from '../../cli/flags/edge-flags.js';
import type { NetworkSwitch } from './machine-network.js';
import { apiServiceOf } from '../../schemas/addresses/service-ranges.js';
import type { DnsChoice } from './node-dns.js';
import type { OpenNodePort } from '../api/node-port.js';
import type { OpenPodsApi } from '../api/pods-api.js';
import type { Progress } from '../process/progress.js';

export type MachineOptions =
  | {
      readonly runtime: 'docker';
      readonly docker: DockerAddress;
      readonly unsafeSysctls?: readonly string[];
      readonly seccompDefault?: boolean | undefined;
      readonly reserved?: Readonly<Record<string, string>> | undefined;
      readonly providers?: readonly CredentialProvider[] | undefined;
      /** Where they are absent, by the command that runs the agent. */
      readonly thresholds?: readonly Threshold[] | undefined;
      readonly shutdownSeconds?: number | undefined;
      readonly upstream?: UpstreamChoice | undefined;
      readonly dns?: DnsChoice | undefined;
      readonly serviceDriver?: ServiceDriver | undefined;
      /** `yes`: what it lacks is installed without asking. */
      readonly edge?: EdgeFlags & { readonly yes?: boolean };
    }
  | {
      readonly runtime: 'simulated';
      readonly nodes: number;
      /** One per node. */
      readonly shapes?: readonly SimulatedShape[];
      /** Where the shapes were read. */
      readonly shapesFile?: string;
      /** Nobody asked for it: there is no Docker Engine. */
      readonly isStandIn?: boolean;
    };

export interface MachineParts {
  readonly progress: Pick<Progress, 'say'>;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly logger: Logger;
  readonly dataFolder: string;
  /** Of the node, or what simulated ones are called after; the machine's where absent. */
  readonly name?: string;
  readonly clusterId: string;
  /** The addresses of IPv4 that Services have, among them those of the API and of the DNS. */
  readonly serviceRange: string;
  /** This process is the control plane, too: its machine's Node says so. */
  readonly isControlPlane?: boolean;
  /** The labels and taints that its nodes register with. */
  readonly registration?: Pick<NodeAgentOptions, 'labels' | 'taints'>;
  /** Absent where its pods have Docker's network alone. */
  readonly network?: NetworkSwitch | 'undecided';
  /** The range of Services' addresses of IPv6; absent where the cluster has IPv4 alone. */
  readonly services6?: string | undefined;
  /** It gets its pods' addresses from the control plane. */
  readonly isOneOfMany?: boolean;
  /** Where Ingresses come in; the machine's own address where no host is said. */
  readonly edge?: { readonly host?: string; readonly isOff?: boolean };
  /** Network policies are not only stored. */
  readonly policies?: boolean;
  /** Absent where nobody can listen for the node. */
  readonly openPort?: OpenNodePort;
  /** Absent where its pods have no way to the API but the one of its Service's endpoints. */
  readonly openPodsApi?: OpenPodsApi | undefined;
}

export interface Machine {
  readonly nodeNames: readonly string[];
  /** Resolves when the control plane has taken up all of them. */
  readonly registered: Promise<void>;
  /** Ends the agents; containers run on. */
  stop(): Promise<void>;
}

/** Resolves when its nodes are registered, or it has said why they are not yet: they go on trying, and nothing else has to wait. Throws where a name can't be a node's. */
export async function startMachine(options: MachineOptions, parts: MachineParts): Promise<Machine> {
  const nodeNames = nodeNamesOf(options, parts.name);
  const { bus, progress } = parts;
  const apiService = apiServiceOf(parts.serviceRange);
  const refusal = Promise.withResolvers<Error>();
  // Who connects the bus says itself that it is away.
  const onRefusal = (error: Error) => void (bus.isConnected() && refusal.resolve(error));
  const labels = { ...parts.registration?.labels, ...labelsOf(options, nodeNames, parts) };
  const keys = Object.keys(parts.registration?.labels ?? {}).join();
  const annotations = keys === '' ? undefined : { [FLAG_LABELS_ANNOTATION]: keys };
  const agents: NodeAgentOptions = { apiService, onRefusal, ...parts.registration, labels, annotations };
  const machine =
    options.runtime === 'docker'
      ? await (await import('./docker-machine.js')).startDocker(options, nodeNames[0]!, parts, {
          ...agents,
          unsafeSysctls: options.unsafeSysctls,
          seccompDefault: options.seccompDefault,
        })
      : await startSimulated(options, nodeNames, parts, agents);
  const error = await Promise.race([machine.registered, refusal.promise]);
  if (error) progress.say(`Waiting: the node can't register: ${whyNotRegistered(error)}`);
  return machine;
}

/** What `kubectl get nodes` shows as a role. Nothing else comes of it: no taint, and none of the labels by which load balancers pass a node over. */
const CONTROL_PLANE_ROLE = 'node-role.kubernetes.io/control-plane';

/** A single simulated node stands for this machine, too, but no more than one can. */
function labelsOf(options: MachineOptions, nodeNames: readonly string[], parts: MachineParts): Record<string, string> {
  const isStandIn = options.runtime === 'simulated' && options.isStandIn;
  return {
    ...(parts.isControlPlane && nodeNames.length === 1 ? { [CONTROL_PLANE_ROLE]: '' } : {}),
    ...(isStandIn ? { [STANDS_IN_FOR]: parts.name ?? machineName() } : {}),
  };
}

export const whyNotRegistered = (error: Error): string =>
  error instanceof NoResponderError ? 'no host answers' : error.message;

/** One, or as many as are simulated. Throws where one can't be a node's name. */
export function nodeNamesOf(options: MachineOptions, name?: string): readonly string[] {
  const names =
    options.runtime === 'docker'
      ? [name ?? machineName()]
      : Array.from({ length: options.nodes }, (_, i) => `${name ?? 'node'}-${i + 1}`);
  const bad = names.find((one) => dns1123Subdomain(one).length + labelValue(one).length > 0);
  if (bad === undefined) return names;
  throw new Error(
    `${JSON.stringify(bad)} can't be a node's name: use lower-case letters, digits, dashes and dots in --name, at most 63 in all`,
  );
}

/** What it is called where nothing else is said: its host name, made one that a node can have. */
export function machineName(host = hostname()): string {
  const labels = host.toLowerCase().slice(0, 63).split('.');
  const fit = labels.map((label) => label.replaceAll(/[^a-z0-9]+/g, '-').replaceAll(/^-|-$/g, ''));
  return fit.filter(Boolean).join('.') || 'node';
}

/** Reads the machine's code, which costs as much as opening the store and can go on while that waits for its disk. Repeatable. */
export async function loadMachine({ runtime }: MachineOptions): Promise<unknown> {
  return runtime === 'docker'
    ? (await import('./docker-machine.js')).loadDocker()
    : import('../../node-agent/node/simulated-fleet.js');
}

async function startSimulated(
  { shapes }: Extract<MachineOptions, { runtime: 'simulated' }>,
  nodeNames: readonly string[],
  { bus, clock, random, turn, logger }: MachineParts,
  options: NodeAgentOptions,
): Promise<Machine> {
  const { SimulatedFleet } = await import('../../node-agent/node/simulated-fleet.js');
  const fleet = new SimulatedFleet({ bus, clock, random, turn, logger, options });
  const registered = fleet.start(nodeNames, shapes && ((index) => shapes[index]!));
  return { nodeNames, registered, stop: () => fleet.stop() };
}

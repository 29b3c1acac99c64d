/**
 * The record of a machine in the cluster, shared by all control-plane nodes. The users of NATS and Redis are derived
 * from these records. They contain nothing secret, but are stored as Secrets in `kube-system` because writing one
 * admits a machine to the cluster.
 */
import { isIP } from 'node:net';
import { HOSTS_PER_MACHINE_MAX, type NonVotingNode } from './machines.js';
import { isPublicEndpoint, type PublicEndpoint } from './public-endpoint.js';
import { isSettingFlags, type SettingFlags } from './settings.js';

/** The public part of one process's credentials. */
export interface ProcessKeys {
  /** The public key of the process's NATS user: `U…` */
  readonly bus: string;
  /** Hex SHA-256 of the process's Redis password. Agents have none. */
  readonly store?: string;
}

export interface MachineRecord {
  readonly name: string;
  /** IP address; set for voting control-plane nodes. */
  readonly address?: string;
  /** Set for non-voting control-plane nodes. They have no `address`, so that no release counts them for a quorum. */
  readonly nonVoting?: NonVotingNode | undefined;
  /** Set on a control-plane node by `troupe machines expose`. */
  readonly publicEndpoint?: PublicEndpoint | undefined;
  /** When the machine joined, in RFC 3339 format. */
  readonly since: string;
  /**
   * Number of nodes that the machine's agent simulates, which are named after the machine. Absent if it runs real
   * containers.
   */
  readonly simulated?: number;
  /** The site of a worker. Its join token determines it, and the machine cannot change it. */
  readonly site?: string | undefined;
  /** Set on a control-plane node that has been drained. */
  readonly isLeaving?: boolean;
  /** Set with `isLeaving` if a restart or an upgrade has drained the node, and must return it to service. */
  readonly isRestarting?: boolean;
  /** The settings of its node agent that override or add to the cluster's. */
  readonly settings?: SettingFlags | undefined;
  /** Credentials by process role: `agent`, and on control-plane nodes also `host`, `gateway` and `operator`. */
  readonly keys: Readonly<Partial<Record<MachineRole, ProcessKeys>>>;
}

/** Returns the names of the machine's Nodes. */
export const nodesOf = ({ name, simulated }: MachineRecord): readonly string[] =>
  simulated === undefined ? [name] : Array.from({ length: simulated }, (_, index) => `${name}-${index + 1}`);

export type MachineRole = 'agent' | 'host' | 'gateway' | 'operator';

export const FLEET_LABEL = 'fleet.troupe.dev/record';
export const RECORDS_PATH = '/api/v1/namespaces/kube-system/secrets';
/** The name of the Secret that holds a machine's record. */
export const machineSecretName = (machine: string): string => `machine.${machine}`;
export const ROLLOUT_SECRET = 'worker-rollout';
export const tokenSecretName = (id: string): string => `join-token.${id}`;

/** The longest lifetime of an enrolment token. */
export const ENROLMENT_DAYS_MAX = 3_650;

/** The name must be a DNS label, because it becomes part of node names and user names. */
export const isMachineName = (name: string): boolean => /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(name);

/** A DNS label, because it becomes a label value and part of NATS subjects. */
export const isSiteName = (name: unknown): boolean => typeof name === 'string' && isMachineName(name);

const SIMULATED_MAX = 1_000;
const isBusKey = (key: unknown): boolean => typeof key === 'string' && /^U[A-Z2-7]{55}$/.test(key);
const isHash = (hash: unknown): boolean => typeof hash === 'string' && /^[0-9a-f]{64}$/.test(hash);

const isNonVotingNode = (node: NonVotingNode | null): boolean =>
  typeof node?.address === 'string' &&
  isIP(node.address) > 0 &&
  Number.isInteger(node.hosts) &&
  node.hosts > 0 &&
  node.hosts <= HOSTS_PER_MACHINE_MAX;

/**
 * Validates every field, because records come from untrusted clients and are written into the servers' configuration
 * files.
 */
export function isMachineRecord(value: MachineRecord): boolean {
  const { name, address, since, simulated = 1, settings = {}, site, keys } = value;
  const roles = Object.entries(keys ?? {});
  return (
    typeof name === 'string' &&
    isMachineName(name) &&
    (address === undefined || isIP(address) > 0) &&
    (site === undefined || (isSiteName(site) && address === undefined)) &&
    (value.nonVoting === undefined || (isNonVotingNode(value.nonVoting) && (address ?? site) === undefined)) &&
    (value.publicEndpoint === undefined || isPublicEndpoint(value.publicEndpoint)) &&
    Date.parse(since) > 0 &&
    Number.isInteger(simulated) &&
    simulated > 0 &&
    simulated <= SIMULATED_MAX &&
    isSettingFlags(settings) &&
    roles.length > 0 &&
    roles.every(
      ([role, { bus, store }]) =>
        ['agent', 'host', 'gateway', 'operator'].includes(role) &&
        isBusKey(bus) &&
        (store === undefined || isHash(store)),
    )
  );
}

/**
 * A machine of the cluster, as every control machine knows it: who may connect to NATS and Redis follows from these records. They are Secrets in `kube-system`, though nothing in
 * them is secret: whoever may write one lets a machine in.
 */
import { isIP } from 'node:net';
import { isSettingFlags, type SettingFlags } from './settings.js';

/** The public half of what one process shows. */
export interface ProcessKeys {
  /** The public key of its user on NATS: `U…` */
  readonly bus: string;
  /** SHA-256, in hex, of its password in Redis; agents have none. */
  readonly store?: string;
}

export interface MachineRecord {
  readonly name: string;
  /** A control machine has one. */
  readonly address?: string;
  /** RFC 3339. */
  readonly since: string;
  /** How many nodes its agent simulates, which are called after it; absent where containers are real. */
  readonly simulated?: number;
  /** A control machine that was drained. */
  readonly isLeaving?: boolean;
  /** The settings of its node agent that override or add to the cluster's. */
  readonly settings?: SettingFlags | undefined;
  /** By the role of the process: `agent`, and on control machines `host`, `gateway` and `operator`. */
  readonly keys: Readonly<Partial<Record<MachineRole, ProcessKeys>>>;
}

/** Names of its nodes. */
export const nodesOf = ({ name, simulated }: MachineRecord): readonly string[] =>
  simulated === undefined ? [name] : Array.from({ length: simulated }, (_, index) => `${name}-${index + 1}`);

export type MachineRole = 'agent' | 'host' | 'gateway' | 'operator';

export const FLEET_LABEL = 'fleet.troupe.dev/record';
export const RECORDS_PLACE = '/api/v1/namespaces/kube-system/secrets';
/** Of the Secrets. */
export const machineSecretName = (machine: string): string => `machine.${machine}`;
export const tokenSecretName = (id: string): string => `join-token.${id}`;

/** Also a part of names of nodes and of users. */
export const isMachineName = (name: string): boolean => /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(name);

const SIMULATED_MAX = 1_000;
const isBusKey = (key: unknown): boolean => typeof key === 'string' && /^U[A-Z2-7]{55}$/.test(key);
const isHash = (hash: unknown): boolean => typeof hash === 'string' && /^[0-9a-f]{64}$/.test(hash);

/** What a stranger has sent becomes part of the servers' files, so each word of it is looked at. */
export function isRecord(value: MachineRecord): boolean {
  const { name, address, since, simulated = 1, settings = {}, keys } = value;
  const roles = Object.entries(keys ?? {});
  return (
    typeof name === 'string' &&
    isMachineName(name) &&
    (address === undefined || isIP(address) > 0) &&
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

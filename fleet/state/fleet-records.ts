/** Reads and writes machine records, join tokens and the rollout, which the cluster stores as Secrets. */
import type { ClusterClient } from '../../client/cluster-client.js';
import { queryText } from '../../client/cluster-client.js';
import { hasCode } from '../../client/server-error.js';
import { orderMachines } from '../../schemas/fleet/machine-listing.js';
import {
  FLEET_LABEL,
  type MachineRecord,
  machineSecretName,
  nodesOf,
  RECORDS_PATH,
} from '../../schemas/fleet/machine-record.js';
import type { TokenRecord } from '../../schemas/fleet/token-record.js';
import { forgetTokenUse } from '../../schemas/fleet/token-rules.js';
import { type FormerMachine, formerSecretName } from '../../schemas/fleet/former-machine.js';

interface Secret {
  readonly metadata: { readonly name: string; readonly resourceVersion?: string };
  readonly data?: Readonly<Record<string, string>>;
}

type RecordKind = 'machine' | 'token' | 'rollout' | 'former' | 'health';

/** A machine whose revocation has been dropped is unknown, and still needs an approval or a token. */
const REVOCATIONS_MAX = 1_000;

interface NodeSummary {
  readonly metadata: { readonly name: string };
  readonly status?: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly nodeInfo?: { readonly kubeletVersion?: string };
  };
}

/** A stored value with its resourceVersion, for optimistic concurrency. */
export interface Versioned<T> {
  readonly value: T;
  readonly version: string;
}

export class FleetRecords {
  constructor(private readonly client: ClusterClient) {}

  /** Control-plane nodes come first, in join order. Invalid records, such as manually edited ones, are skipped. */
  async machines(): Promise<Versioned<readonly MachineRecord[]>> {
    const { value, version } = await this.list<MachineRecord>('machine');
    return { value: orderMachines(value), version };
  }

  /** The version is that of the list, for `waitForChange`. */
  async list<T>(kind: RecordKind): Promise<Versioned<readonly T[]>> {
    const { items, resourceVersion } = await this.client.listWithVersion<Secret>(RECORDS_PATH, selectorOf(kind));
    return { value: items.map((secret) => decodeRecord<T>(secret)), version: resourceVersion };
  }

  nodes(): Promise<readonly NodeSummary[]> {
    return this.client.list<NodeSummary>('/api/v1/nodes');
  }

  /** The token records by the names of their Secrets. */
  async tokens<T>(): Promise<ReadonlyMap<string, Versioned<T>>> {
    const items = await this.client.list<Secret>(RECORDS_PATH, selectorOf('token'));
    const versioned = (secret: Secret) => ({
      value: decodeRecord<T>(secret),
      version: secret.metadata.resourceVersion ?? '',
    });
    return new Map(items.map((secret) => [secret.metadata.name, versioned(secret)]));
  }

  /** Returns false if a machine with that name already exists. */
  async addMachine(machine: MachineRecord): Promise<boolean> {
    return this.add(machineSecretName(machine.name), 'machine', machine);
  }

  /**
   * Revokes the machine's credentials and deletes its Nodes, so its pods are replaced. Returns false if it did not
   * exist.
   */
  async deleteMachine(name: string, nowMs: number): Promise<boolean> {
    const machine = await this.read<MachineRecord>(machineSecretName(name));
    if (!machine) return false;
    // Otherwise the machine could come back with its spent token, as if it were retrying.
    for (const [secret, { value, version }] of await this.tokens<TokenRecord>()) {
      const spent = forgetTokenUse(value, machine.value);
      if (spent && !(await this.replace(secret, 'token', spent, version))) return this.deleteMachine(name, nowMs);
    }
    // First, so that the machine never looks like one that a restore has lost.
    if (machine.value.address === undefined) await recordRevocation(this, machine.value, nowMs);
    if (!(await this.remove(machineSecretName(name)))) return false;
    for (const node of nodesOf(machine.value)) await this.client.remove(`/api/v1/nodes/${node}`);
    return true;
  }

  /** Replaces the set of control-plane nodes. Idempotent. */
  async setControlMachines(wanted: readonly MachineRecord[], nowMs: number): Promise<void> {
    const { value: existing } = await this.machines();
    for (const { name, address } of existing)
      if (address !== undefined && !wanted.some((machine) => machine.name === name))
        await this.deleteMachine(name, nowMs);
    for (const machine of wanted) {
      if (JSON.stringify(existing.find(({ name }) => name === machine.name)) === JSON.stringify(machine)) continue;
      await this.remove(machineSecretName(machine.name));
      await this.addMachine(machine);
    }
  }

  async add(name: string, kind: RecordKind, value: unknown): Promise<boolean> {
    try {
      await this.client.json('POST', RECORDS_PATH, { body: secretOf(name, kind, value) });
      return true;
    } catch (error) {
      if (hasCode(error, 409)) return false;
      throw error;
    }
  }

  /** Returns undefined if the record does not exist. */
  async read<T>(name: string): Promise<Versioned<T> | undefined> {
    const secret = await this.client.find<Secret>(`${RECORDS_PATH}/${name}`);
    return secret && { value: decodeRecord<T>(secret), version: secret.metadata.resourceVersion ?? '' };
  }

  /** Returns false on a resourceVersion conflict. */
  async replace(name: string, kind: RecordKind, value: unknown, version: string): Promise<boolean> {
    try {
      await this.client.json('PUT', `${RECORDS_PATH}/${name}`, { body: secretOf(name, kind, value, version) });
      return true;
    } catch (error) {
      if (hasCode(error, 409)) return false;
      throw error;
    }
  }

  /** Returns false if the record did not exist. */
  remove(name: string): Promise<boolean> {
    return this.client.remove(`${RECORDS_PATH}/${name}`);
  }

  /** Resolves when any record of the kind has changed since `resourceVersion`, or after `seconds`. */
  async waitForChange(resourceVersion: string, seconds: number, kind: RecordKind = 'machine'): Promise<void> {
    const query = { ...selectorOf(kind), watch: '1', resourceVersion, timeoutSeconds: String(seconds) };
    const changed = new AbortController();
    try {
      await this.client.requests.watch(`${RECORDS_PATH}?${queryText(query)}`, () => changed.abort(), changed.signal);
    } catch (error) {
      if (!changed.signal.aborted) throw error;
    }
  }
}

/**
 * The `since` of a joining control-plane node: later than that of all others, even if the clock was ahead when they
 * joined. The oldest node runs the Redis primary, so an empty node that sorted first would erase the store.
 */
export function nextJoinTime(machines: readonly MachineRecord[], nowMs: number): string {
  const others = machines.flatMap(({ address, since }) => (address === undefined ? [] : Date.parse(since) + 1));
  return new Date(Math.max(nowMs, ...others)).toISOString();
}

/** Idempotent. It takes effect once the machine has no record. */
export async function recordRevocation(records: FleetRecords, machine: MachineRecord, nowMs: number): Promise<void> {
  const name = formerSecretName(machine);
  const revoked: FormerMachine = { machine, state: 'Revoked', sinceMs: nowMs };
  const { value: all } = await records.list<FormerMachine>('former');
  const newestFirst = all.filter(({ state }) => state === 'Revoked').sort((a, b) => b.sinceMs - a.sinceMs);
  for (const old of newestFirst.slice(REVOCATIONS_MAX - 1)) await records.remove(formerSecretName(old.machine));
  if (!(await records.add(name, 'former', revoked))) await records.replace(name, 'former', revoked, '');
}

const selectorOf = (kind: RecordKind) => ({ labelSelector: `${FLEET_LABEL}=${kind}` });

const decodeRecord = <T>({ data }: Secret): T =>
  JSON.parse(Buffer.from(data?.['record'] ?? 'e30=', 'base64').toString());

function secretOf(name: string, kind: string, value: unknown, resourceVersion?: string) {
  const record = Buffer.from(JSON.stringify(value)).toString('base64');
  const metadata = { name, labels: { [FLEET_LABEL]: kind }, ...(resourceVersion && { resourceVersion }) };
  return { apiVersion: 'v1', kind: 'Secret', type: 'fleet.troupe.dev/record', metadata, data: { record } };
}

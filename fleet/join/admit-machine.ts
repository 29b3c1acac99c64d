/** Decides whether a machine may join, and stores its record. */
import { isDeepStrictEqual } from 'node:util';
import { isUserKey } from '../../bus/user-keys.js';
import type { KeyedMutex } from '../../runtime/process/keyed-mutex.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import {
  isMachineRecord,
  type MachineRecord,
  machineSecretName,
  tokenSecretName,
} from '../../schemas/fleet/machine-record.js';
import { CONTROL_PLANE_NODES_MAX, type Fleet, NON_VOTING_NODES_MAX } from '../../schemas/fleet/machines.js';
import { findSettingsMismatch } from '../settings/join-settings.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { type FleetRecords, nextJoinTime } from '../state/fleet-records.js';
import { reviewApplicant } from './approval-queue.js';
import type { JoinRequest } from './join-messages.js';
import type { TokenRecord } from '../../schemas/fleet/token-record.js';
import { findTokenProblem, recordTokenUse } from '../../schemas/fleet/token-rules.js';
import { type FormerMachine, formerSecretName } from '../../schemas/fleet/former-machine.js';

interface AdmissionDependencies {
  readonly directory: Pick<FleetDirectory, 'readSettings'>;
  readonly fleet: () => Fleet;
  readonly clock: Pick<Clock, 'now'>;
  readonly logger: Logger;
  /** Shared by all requests to this node. */
  readonly admissions: KeyedMutex;
  /** Whether the request proves that its sender has the machine's private key. */
  readonly hasProof: (machine: MachineRecord) => boolean;
}

interface Admitted {
  readonly isControl: boolean;
  readonly replaces: string | undefined;
  readonly machine: MachineRecord;
}

/** The message is returned to the joining machine. */
export class JoinRejectedError extends Error {}
/** A rejection that a new token would not fix. */
export class JoinConflictError extends Error {}

/** Stores the machine's record. Idempotent for the same keys. Only the errors above are final. */
export function admitMachine(
  records: FleetRecords,
  request: JoinRequest,
  deps: AdmissionDependencies,
): Promise<Admitted> {
  // Counting the voting nodes and adding one are separate steps. All applicants go to the first node that answers.
  const work = (): Promise<Admitted> => admit(records, request, deps);
  return request.machine.address === undefined ? work() : deps.admissions.run('voters', work);
}

async function admit(records: FleetRecords, request: JoinRequest, deps: AdmissionDependencies): Promise<Admitted> {
  const name = tokenSecretName(request.id);
  const token = await records.read<TokenRecord>(name);
  const problem = findTokenProblem(token?.value, request, deps.clock.now());
  if (problem !== undefined || token === undefined) throw new JoinRejectedError(problem);
  const { isControl, isNonVoting = false, replaces } = token.value;
  if ((isControl || isNonVoting) && request.usesTunnel)
    throw new JoinRejectedError('a control-plane node cannot join through a public endpoint or a proxy');
  const { value: all } = await records.machines();
  // A replacement stays in the site unless its token names one.
  const site = token.value.site ?? all.find((other) => other.name === replaces)?.site;
  const machine = recordOf(request, token.value, nextJoinTime(isControl ? all : [], deps.clock.now()), site);
  const mismatch = findSettingsMismatch(request, isControl || isNonVoting, deps.directory.readSettings(), deps.fleet());
  if (mismatch !== undefined) throw new JoinConflictError(mismatch);
  const existing = await records.read<MachineRecord>(machineSecretName(machine.name));
  if (existing) {
    if (JSON.stringify(existing.value.keys) === JSON.stringify(machine.keys)) {
      if (existing.value.site !== site)
        throw new JoinRejectedError(
          `machine ${machine.name} already exists, and the token is not for its site: run \`troupe machines remove ${machine.name}\` on a control-plane node before you move it`,
        );
      const { address } = existing.value;
      if (isControl && address !== undefined && address !== machine.address)
        throw new JoinConflictError(
          `machine ${machine.name} has already joined at ${address}: repeat the command with --node-ip ${address}, or run \`troupe reset\` here and \`troupe machines replace ${machine.name}\` on a control-plane node`,
        );
      // The machine is retrying an interrupted join, possibly with different settings.
      const again = { ...existing.value, settings: machine.settings, nonVoting: machine.nonVoting };
      if (!deps.hasProof(existing.value) && !isDeepStrictEqual(choicesOf(again), choicesOf(existing.value)))
        throw new JoinConflictError(
          `machine ${machine.name} has already joined with other settings: repeat its first command`,
        );
      const isStored = await records.replace(machineSecretName(machine.name), 'machine', again, existing.version);
      return isStored ? { isControl, replaces, machine } : admit(records, request, deps);
    }
    if (token.value.enrolment) {
      deps.logger.warn({ machine: machine.name, token: request.id }, 'refused to enrol a duplicate identity');
      throw new JoinConflictError(
        `machine ${machine.name} already exists with another key: if its disk was reinstalled, run \`troupe machines remove ${machine.name}\` on a control-plane node`,
      );
    }
    if (replaces !== machine.name)
      throw new JoinRejectedError(
        `machine ${machine.name} already exists in the cluster: run \`troupe machines replace ${machine.name}\` on a control-plane node to replace it, or choose another name with --name`,
      );
  }
  const others = all.filter(({ name }) => name !== replaces);
  if (isControl && others.filter(({ address }) => address !== undefined).length >= CONTROL_PLANE_NODES_MAX)
    throw new JoinRejectedError(
      `the cluster already has the maximum of ${CONTROL_PLANE_NODES_MAX} control-plane nodes: run \`troupe machines replace NAME\` to replace a failed one, or add capacity with \`troupe machines token --non-voting\``,
    );
  if (isNonVoting && others.filter(({ nonVoting }) => nonVoting).length >= NON_VOTING_NODES_MAX)
    throw new JoinConflictError(
      `the cluster already has the maximum of ${NON_VOTING_NODES_MAX} non-voting control-plane nodes: remove one first`,
    );
  assertDistinct(machine, others);
  if (request.returning) await assertMayReturn(records, machine, request.returning.site);
  const untested = others.find((other) => other.address && request.knownPeers?.includes(other.name) === false);
  if (isControl && untested) throw new Error(`${untested.name} has joined since this machine tested the network`);
  const refusal = reviewApplicant(token.value, request, deps.clock.now());
  if (refusal?.token && !(await records.replace(name, 'token', refusal.token, token.version)))
    return admit(records, request, deps);
  if (refusal) throw new JoinConflictError(refusal.message);
  const used = recordTokenUse(token.value, machine) ?? token.value;
  // Another machine may have used the token concurrently, or this one may have been removed.
  if (!(await records.replace(name, 'token', used, token.version))) return admit(records, request, deps);
  if (replaces !== undefined) await records.deleteMachine(replaces, deps.clock.now());
  if (!(await records.addMachine(machine))) return admit(records, request, deps); // Lost a race for the name.
  await records.remove(formerSecretName(machine));
  return { isControl, replaces, machine };
}

/** Throws JoinRejectedError if the machine could act as one of the others. */
export function assertDistinct(machine: MachineRecord, others: readonly MachineRecord[]): void {
  if (others.some((other) => isNodeOf(other, machine.name) || isNodeOf(machine, other.name)))
    throw new JoinRejectedError(
      `the name ${machine.name} conflicts with another machine's simulated nodes: choose another name with --name`,
    );
  const twin = others.find((other) => busKeysOf(other).some((key) => busKeysOf(machine).includes(key)));
  if (twin)
    throw new JoinRejectedError(
      `machine ${twin.name} has already joined with the same key: run \`troupe reset\` here, and do not copy /etc/troupe/keys between machines`,
    );
}

async function assertMayReturn(records: FleetRecords, machine: MachineRecord, site: string | undefined): Promise<void> {
  const state = (await records.read<FormerMachine>(formerSecretName(machine)))?.value.state;
  if (state === 'Revoked' || state === 'Denied')
    throw new JoinConflictError(`an administrator has ${state.toLowerCase()} the key of machine ${machine.name}`);
  if (site !== machine.site)
    throw new JoinConflictError(
      `the token would change the site of machine ${machine.name}: create one with \`troupe machines token${site ? ` --site ${site}` : ''}\``,
    );
}

const choicesOf = ({ settings = {}, nonVoting }: MachineRecord) => ({ settings, nonVoting });
const busKeysOf = ({ keys }: MachineRecord): string[] => Object.values(keys).map(({ bus }) => bus);

/** Whether `name` is one of the machine's simulated nodes, which its key is allowed to act for. */
function isNodeOf(machine: MachineRecord, name: string): boolean {
  const [, stem, number] = /^(.*)-(\d+)$/.exec(name) ?? [];
  return stem === machine.name && Number(number) <= (machine.simulated ?? 0);
}

/** Builds the record with only the keys that the token's role allows. */
function recordOf({ machine }: JoinRequest, token: TokenRecord, since: string, site?: string): MachineRecord {
  const { name, address, nonVoting, simulated, settings, keys } = machine;
  const agents = { name, since, ...(simulated !== undefined && { simulated }), ...(settings && { settings }) };
  const record = token.isControl
    ? { ...agents, address, keys }
    : token.isNonVoting
      ? {
          ...agents,
          nonVoting: { address: nonVoting?.address, hosts: nonVoting?.hosts },
          keys,
        }
      : { ...agents, ...(site && { site }), keys: { agent: keys?.agent } };
  if (!keys?.agent || !isMachineRecord(record as MachineRecord) || !busKeysOf(record as MachineRecord).every(isUserKey))
    throw new JoinRejectedError('invalid join request: the machine name or its keys are missing or invalid');
  return record as MachineRecord;
}

/** Tells a removed machine from one that a restore has lost, and lets an administrator admit the latter again. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { isUserKey } from '../../bus/user-keys.js';
import { type FormerMachine, formerSecretName, type Standing } from '../../schemas/fleet/former-machine.js';
import { isMachineRecord, type MachineRecord, machineSecretName } from '../../schemas/fleet/machine-record.js';
import { hashOf } from '../../schemas/fleet/token-rules.js';
import { type FleetRecords, recordRevocation } from '../state/fleet-records.js';
import { assertDistinct, JoinRejectedError } from './admit-machine.js';
import type { StandingRequest } from './join-messages.js';

/** Every backup contains the CA's key, so a restored control plane can verify the receipt. */
export const receiptOf = ({ name, keys, site, simulated }: MachineRecord, caKey: string): string =>
  createHmac('sha256', caKey)
    .update(JSON.stringify(['join receipt', name, keys.agent?.bus, site, simulated]))
    .digest('hex');

const hasSameKey = (a: MachineRecord, b: MachineRecord): boolean => a.keys.agent?.bus === b.keys.agent?.bus;

interface ReviewContext {
  readonly caKey: string;
  readonly nowMs: number;
  readonly hasProof: (machine: MachineRecord) => boolean;
}

/**
 * Lists an unknown worker for approval. Only a machine with a record or a receipt causes a write, so strangers cannot
 * fill the list. Idempotent. Throws JoinRejectedError.
 */
export async function reviewStanding(
  records: FleetRecords,
  request: StandingRequest,
  { caKey, nowMs, hasProof }: ReviewContext,
): Promise<Standing> {
  const { name, site, simulated, settings, keys } = request.machine;
  const [since, bus] = [new Date(nowMs).toISOString(), keys?.agent?.bus ?? ''];
  const machine: MachineRecord = {
    name,
    since,
    site,
    settings,
    ...(simulated && { simulated }),
    keys: { agent: { bus } },
  };
  if (!isMachineRecord(machine) || !isUserKey(bus) || !hasProof(machine))
    throw new JoinRejectedError("invalid request: it does not prove the possession of a machine's key");
  const stored = (await records.read<MachineRecord>(machineSecretName(name)))?.value;
  if (stored && hasSameKey(stored, machine)) {
    if (!request.isRevoked || stored.address !== undefined) return 'Member';
    await records.deleteMachine(name, nowMs);
  }
  const state = (await records.read<FormerMachine>(formerSecretName(machine)))?.value.state;
  const digestOf = (text: unknown): Buffer => Buffer.from(hashOf(String(text)));
  const wasAdmitted = timingSafeEqual(digestOf(request.receipt), digestOf(receiptOf(machine, caKey)));
  if (state === 'Revoked' || !wasAdmitted) return state ?? 'Unknown';
  if (request.isRevoked) return recordRevocation(records, machine, nowMs).then(() => 'Revoked');
  const pending: FormerMachine = { machine, state: 'Pending', sinceMs: nowMs };
  if (!state) await records.add(formerSecretName(machine), 'former', pending);
  return state ?? 'Pending';
}

/** The machines that can be approved. */
export async function readReturning(records: FleetRecords): Promise<readonly FormerMachine[]> {
  const { value } = await records.list<FormerMachine>('former');
  return value.filter(({ state }) => state === 'Pending' || state === 'Denied');
}

/** Can be repeated after a failure. Throws one line. */
export async function decideReturn(records: FleetRecords, machine: MachineRecord, isApproved: boolean): Promise<void> {
  const [{ name }, secret] = [machine, formerSecretName(machine)];
  const changed = new Error(`the record of ${name} was modified concurrently: run the command again`);
  const former = await records.read<FormerMachine>(secret);
  if (!former || former.value.state === 'Revoked') throw changed;
  if (!isApproved) {
    if (await records.replace(secret, 'former', { ...former.value, state: 'Denied' }, former.version)) return;
    throw changed;
  }
  const { value: all } = await records.machines();
  const namesake = all.find((other) => other.name === name);
  if (namesake && !hasSameKey(namesake, machine))
    throw new Error(
      `machine ${name} already exists with another key: if this one has replaced it, first run \`troupe machines remove ${name}\``,
    );
  if (!namesake) {
    assertDistinct(machine, all);
    if (!(await records.addMachine(machine))) throw changed;
  }
  await records.remove(secret);
}

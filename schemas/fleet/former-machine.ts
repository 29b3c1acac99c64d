/** A machine that was in the cluster and has no machine record: it was removed, or a restore has lost the record. */
import type { MachineRecord } from './machine-record.js';
import { hashOf } from './token-rules.js';

export interface FormerMachine {
  readonly machine: MachineRecord;
  /** `Pending` and `Denied` machines can be approved. `Revoked` is final for the key. */
  readonly state: 'Pending' | 'Denied' | 'Revoked';
  readonly sinceMs: number;
}

/** What the control plane knows of a machine's key. */
export type Standing = 'Member' | 'Unknown' | FormerMachine['state'];

/** Identifies the key, because another machine may take the name. */
export const formerIdOf = ({ keys }: Pick<MachineRecord, 'keys'>): string => hashOf(keys.agent?.bus ?? '').slice(0, 24);

export const formerSecretName = (machine: Pick<MachineRecord, 'keys'>): string =>
  `former-machine.${formerIdOf(machine)}`;

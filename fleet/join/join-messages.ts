/** What a machine that joins and a control machine tell each other, over HTTPS. */
import type { MachineRecord } from '../../schemas/fleet/machine-record.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import type { FleetSettings } from '../../schemas/fleet/settings.js';
import type { AuditFiles } from '../settings/audit-files.js';

/** What every machine of the cluster knows, whoever asks. */
export interface FleetFacts {
  /** The certificate of the fleet's authority. */
  readonly authorityPem: string;
  /** As the control machine has it that answers. */
  readonly fleet: Fleet;
  /** Absent in a release without settings. */
  readonly hasSettings?: boolean;
}

export interface JoinRequest {
  readonly id: string;
  readonly secret: string;
  readonly machine: Omit<MachineRecord, 'since'>;
  /** The settings that its version can apply. Absent in a release without settings. */
  readonly knownFlags?: readonly string[];
  /** Hashes of the control plane settings that were given to `join`, which must be the cluster's. */
  readonly expectedSettings?: Readonly<Record<string, string>>;
}

/** Only control machines get them. */
export interface ControlSecrets {
  readonly caKey: string;
  readonly redisAdmin: string;
  readonly redisReplica: string;
  readonly machines: readonly MachineRecord[];
  readonly audit?: AuditFiles;
}

export interface JoinAnswer extends FleetFacts {
  /** The voters of the others have let in that of this control machine. */
  readonly joinsVoters?: boolean;
  readonly secrets?: ControlSecrets;
  /** A worker gets only those of its node agent. */
  readonly settings?: FleetSettings;
}

/** What the cluster keeps of a token. */
export interface TokenRecord {
  /** SHA-256, in hex, of the secret. */
  readonly hash: string;
  readonly isControl: boolean;
  readonly untilMs: number;
  /** The number of machines that can still use it. */
  readonly usesLeft: number;
  /** Names of machines. */
  readonly usedBy: readonly string[];
  /** A hash of the name and the public keys of each of them: another machine may take the same name. */
  readonly usedWith?: readonly string[];
  /** The machine whose place is taken: it is forgotten then. */
  readonly replaces?: string | undefined;
}

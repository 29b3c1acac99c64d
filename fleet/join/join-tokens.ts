/**
 * Creates join tokens. The cluster stores only a hash of the secret. Anyone who has the token can join until it
 * expires.
 */
import { encodeJoinToken } from '../../schemas/fleet/join-token.js';
import { tokenSecretName } from '../../schemas/fleet/machine-record.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import type { Random } from '../../runtime/process/random.js';
import type { FleetRecords } from '../state/fleet-records.js';
import { hostIn } from '../state/url-host.js';
import type { TokenRecord } from './join-messages.js';
import { hashSecret } from './token-rules.js';

export interface TokenOptions {
  readonly isControl: boolean;
  readonly uses: number;
  readonly hours: number;
  readonly replaces?: string;
  readonly site?: string | undefined;
}

interface TokenContext {
  readonly fleet: Pick<Fleet, 'controlMachines' | 'ports'>;
  /** The hash of the CA's public key. */
  readonly caHash: string;
  readonly records: FleetRecords;
  readonly random: Random;
}

export async function createJoinToken(wanted: TokenOptions, context: TokenContext, nowMs: number): Promise<string> {
  const { fleet, caHash, records, random } = context;
  const { isControl, uses, hours, replaces, site } = wanted;
  const hex = (bytes: number) => Buffer.from(random.bytes(bytes)).toString('hex');
  const [id, secret, untilMs] = [hex(6), hex(16), nowMs + hours * 3_600_000];
  const record: TokenRecord = {
    hash: hashSecret(secret, site),
    isControl,
    untilMs,
    usesLeft: uses,
    usedBy: [],
    replaces,
    site,
  };
  await records.add(tokenSecretName(id), 'token', record);
  const places = fleet.controlMachines.map(({ address }) => `${hostIn(address)}:${fleet.ports.join}`);
  return encodeJoinToken({
    isControl,
    isReplacing: replaces !== undefined,
    id,
    secret,
    authority: caHash,
    untilMs,
    places,
  });
}

/**
 * Creates join tokens. The cluster stores only a hash of the secret. Anyone who has the token can join until it
 * expires.
 */
import { hashCaKey, encodeJoinToken } from '../../schemas/fleet/join-token.js';
import { tokenSecretName } from '../../schemas/fleet/machine-record.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import { type Random, SystemRandom } from '../../runtime/process/random.js';
import { commandLine } from '../../server/process/command-line.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import type { FleetRecords, Versioned } from '../state/fleet-records.js';
import { joinAddresses, publicAddresses } from '../state/join-addresses.js';
import type { TokenRecord } from '../../schemas/fleet/token-record.js';
import { hashSecret } from '../../schemas/fleet/token-rules.js';

/** A margin for a clock that is ahead. */
const EXPIRED_KEPT_MS = 7 * 24 * 3_600_000;

export interface TokenOptions {
  readonly isControl: boolean;
  readonly isNonVoting?: boolean | undefined;
  readonly uses: number;
  readonly hours: number;
  readonly replaces?: string;
  readonly site?: string | undefined;
  /** Whether the machine connects through the public endpoints. By default, those of a site do if there are any. */
  readonly public?: boolean | undefined;
  readonly enrolment?: TokenRecord['enrolment'];
}

interface TokenContext {
  readonly fleet: Pick<Fleet, 'controlMachines' | 'ports'>;
  /** The hash of the CA's public key. */
  readonly caHash: string;
  readonly records: FleetRecords;
  readonly random: Random;
}

export const tokenContextOf = (directory: FleetDirectory, records: FleetRecords): TokenContext => ({
  fleet: directory.read(),
  caHash: hashCaKey(directory.secret('ca')),
  records,
  random: new SystemRandom(),
});

export async function readTokens(records: FleetRecords): Promise<readonly (Versioned<TokenRecord> & { id: string })[]> {
  const tokens = await records.tokens<TokenRecord>();
  return [...tokens].map(([name, token]) => ({ ...token, id: name.slice(tokenSecretName('').length) }));
}

/** Enrolment tokens stay until they are revoked, because a disk image cannot get a new one. */
async function removeExpiredTokens(records: FleetRecords, nowMs: number): Promise<void> {
  for (const { id, value } of await readTokens(records))
    if (!value.enrolment && value.untilMs < nowMs - EXPIRED_KEPT_MS) await records.remove(tokenSecretName(id));
}

export async function createJoinToken(wanted: TokenOptions, context: TokenContext, nowMs: number): Promise<string> {
  const { fleet, caHash, records, random } = context;
  const { isControl, isNonVoting, uses, hours, replaces, site, enrolment } = wanted;
  const isPublic = wanted.public ?? (site !== undefined && publicAddresses(fleet).length > 0);
  const places = joinAddresses({ ...fleet, tunnel: isPublic ? 'public' : undefined });
  if (isPublic && (isControl || isNonVoting))
    throw new Error('a control-plane node cannot connect through a public endpoint: omit --public');
  if (places.length === 0)
    throw new Error(
      `the cluster has no public endpoint: run \`${commandLine('machines', ['expose'])}\` on a control-plane node`,
    );
  const hex = (bytes: number) => Buffer.from(random.bytes(bytes)).toString('hex');
  const [id, secret, untilMs] = [hex(6), hex(16), nowMs + hours * 3_600_000];
  const record: TokenRecord = {
    hash: hashSecret(secret, wanted),
    isControl,
    ...(isNonVoting && { isNonVoting }),
    untilMs,
    usesLeft: uses,
    usedBy: [],
    replaces,
    site,
    enrolment,
  };
  await removeExpiredTokens(records, nowMs);
  await records.add(tokenSecretName(id), 'token', record);
  return encodeJoinToken({
    isControl,
    isNonVoting,
    isReplacing: replaces !== undefined,
    isPublic,
    hasSite: site !== undefined,
    isEnrolment: enrolment !== undefined,
    id,
    secret,
    authority: caHash,
    untilMs,
    places,
  });
}

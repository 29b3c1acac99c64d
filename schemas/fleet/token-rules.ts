/** Validates join tokens and records their use. Pure. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { ENROLMENT_DAYS_MAX } from './machine-record.js';
import type { TokenRecord } from './token-record.js';

/** A machine, or a member of a federation. */
interface Joiner {
  readonly name: string;
  readonly keys: unknown;
}

/** The longest lifetime that `--hours` allows, plus an hour for clock skew. */
const lifetimeMaxMs = (24 * 7 + 1) * 3_600_000;

const enrolmentLifetimeMaxMs = ENROLMENT_DAYS_MAX * 24 * 3_600_000 + lifetimeMaxMs;
/** An enrolment token remembers only its last machines, which may still be retrying after a lost response. */
const ENROLLED_REMEMBERED_MAX = 20;

export const hashOf = (secret: string): string => createHash('sha256').update(secret).digest('hex');

/**
 * Tokens for a site and for a non-voting node are hashed differently. A control-plane node of a release that does not
 * know them therefore rejects them, instead of admitting the machine as an ordinary worker.
 */
export function hashSecret(secret: string, { site, isNonVoting }: Pick<TokenRecord, 'site' | 'isNonVoting'>): string {
  if (isNonVoting) return createHash('sha3-256').update(secret).digest('hex');
  return site === undefined ? hashOf(secret) : createHash('sha512-256').update(secret).digest('hex');
}

export function findTokenProblem(
  token: TokenRecord | undefined,
  { secret, machine }: { readonly secret: string; readonly machine: Joiner },
  nowMs: number,
): string | undefined {
  const isKnown =
    token !== undefined && timingSafeEqual(Buffer.from(token.hash), Buffer.from(hashSecret(secret, token)));
  if (!isKnown) return 'unknown token: it was revoked, lost in a restore, or belongs to another cluster';
  if (token.untilMs <= nowMs) return describeExpiry(token.untilMs, nowMs);
  if (token.untilMs > nowMs + (token.enrolment ? enrolmentLifetimeMaxMs : lifetimeMaxMs))
    return "the token was created while the cluster's clock was ahead";
  if (token.usesLeft <= 0 && !hasUsed(token, machine))
    return token.enrolment ? 'the token has no uses left' : `the token was already used by ${token.usedBy.join(', ')}`;
  return undefined;
}

/**
 * Returns the record after this machine's use. Undefined if the machine has used it before and is retrying after a lost
 * response.
 */
export function recordTokenUse(token: TokenRecord, machine: Joiner): TokenRecord | undefined {
  if (token.enrolment) return recordEnrolment(token, machine);
  if (hasUsed(token, machine)) return undefined;
  const { usesLeft, usedBy, usedWith = [] } = token;
  return {
    ...token,
    usesLeft: usesLeft - 1,
    usedBy: [...usedBy, machine.name],
    usedWith: [...usedWith, fingerprintOf(machine)],
  };
}

/** Uses up the approval, so that a machine that is later removed needs a new one. */
function recordEnrolment(token: TokenRecord, machine: Joiner): TokenRecord {
  const { usesLeft, usedWith = [], enrolment } = token;
  return {
    ...token,
    usesLeft: Math.max(0, usesLeft - 1),
    usedWith: [...usedWith, fingerprintOf(machine)].slice(-ENROLLED_REMEMBERED_MAX),
    enrolment: { applicants: enrolment?.applicants?.filter(({ name }) => name !== machine.name) },
  };
}

/** Returns the record with which the machine can no longer retry. Undefined if it has not used the token. */
export function forgetTokenUse(token: TokenRecord, machine: Joiner): TokenRecord | undefined {
  if (!hasUsed(token, machine)) return undefined;
  return { ...token, usedWith: token.usedWith!.filter((other) => other !== fingerprintOf(machine)) };
}

export const fingerprintOf = ({ name, keys }: Joiner): string => hashOf(JSON.stringify([name, keys]));

const hasUsed = ({ usedWith = [] }: TokenRecord, machine: Joiner): boolean => usedWith.includes(fingerprintOf(machine));

export function describeExpiry(untilMs: number, nowMs: number): string {
  const minutes = Math.max(1, Math.round((nowMs - untilMs) / 60_000));
  return `the token expired ${minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`} ago`;
}

/** The machines that wait for an administrator's approval, which are kept in their enrolment token's record. Pure. */
import type { JoinRequest } from './join-messages.js';
import type { Applicant, TokenRecord } from '../../schemas/fleet/token-record.js';
import { fingerprintOf } from '../../schemas/fleet/token-rules.js';

/** Keeps the record small, whatever the holder of the token sends. */
export const APPLICANTS_MAX = 100;
/** In a full queue, an entry of this age makes room unless it is approved. A machine that still waits applies again. */
const STALE_MS = 24 * 3_600_000;
const HARDWARE_LENGTH_MAX = 200;

export interface Refusal {
  readonly message: string;
  /** The record to store, if the machine has been added to the queue. */
  readonly token?: TokenRecord;
}

/** Returns undefined if the machine may join. An approval is valid only for the key that applied. */
export function reviewApplicant(token: TokenRecord, request: JoinRequest, nowMs: number): Refusal | undefined {
  const queue = token.enrolment?.applicants;
  if (!queue) return undefined;
  const { name } = request.machine;
  const fingerprint = fingerprintOf(request.machine);
  const own = queue.find((applicant) => applicant.fingerprint === fingerprint);
  const waiting = `${name} is waiting for approval: run \`troupe enrolment approve ${name}\` on a control-plane node`;
  if (own?.state === 'Approved') return undefined;
  if (own)
    return { message: own.state === 'Denied' ? `an administrator has denied the enrolment of ${name}` : waiting };
  if (queue.some((other) => other.name === name && other.state !== 'Denied'))
    return {
      message: `another machine has applied as ${name}: if this one replaces it, run \`troupe enrolment deny ${name}\` on a control-plane node`,
    };
  const isReplaceable = ({ state, sinceMs }: Applicant) =>
    state === 'Denied' || (state === 'Pending' && nowMs - sinceMs > STALE_MS);
  const evicted = queue.length >= APPLICANTS_MAX ? queue.find(isReplaceable) : undefined;
  const others = queue.filter((other) => other !== evicted && other.name !== name);
  if (others.length >= APPLICANTS_MAX)
    return { message: `${APPLICANTS_MAX} machines are already waiting for approval: approve or deny some of them` };
  const applicant: Applicant = {
    name,
    fingerprint,
    hardware: printable(request.hardware),
    sinceMs: nowMs,
    state: 'Pending',
  };
  return { message: waiting, token: { ...token, enrolment: { applicants: [...others, applicant] } } };
}

/** The text comes from the machine, and is shown in a terminal. */
const printable = (text: unknown): string =>
  typeof text === 'string' ? text.slice(0, HARDWARE_LENGTH_MAX).replace(/[^ -~]/g, '?') : '';

export function withDecision(token: TokenRecord, name: string, state: Applicant['state']): TokenRecord {
  const applicants = token.enrolment?.applicants?.map((other) => (other.name === name ? { ...other, state } : other));
  return { ...token, enrolment: { applicants } };
}

/** Each machine that is approved and has not joined yet will take one of the token's uses. */
export function hasUseFor({ usesLeft, enrolment }: TokenRecord, name: string): boolean {
  const approved = enrolment?.applicants?.filter((other) => other.state === 'Approved' && other.name !== name) ?? [];
  return approved.length < usesLeft;
}

/**
 * Generates Audit-Id values in UUID format, from a random per-process prefix and a counter. A random UUID per request
 * would cost more than all other headers together.
 */
import { randomUUID } from 'node:crypto';
import type { RequestHeaders } from '../api-request.js';

const COUNTER_DIGITS = 12;
const prefix = randomUUID().slice(0, -COUNTER_DIGITS);
let count = 0;

function nextAuditId(): string {
  count++;
  return prefix + count.toString(16).padStart(COUNTER_DIGITS, '0');
}

const SENT_MAX = 64;

/** Returns the client's Audit-Id if it is usable, otherwise a new one. */
export function auditIdOf({ 'audit-id': sent }: RequestHeaders): string {
  return typeof sent === 'string' && sent !== '' && sent.length <= SENT_MAX ? sent : nextAuditId();
}

/** Chooses the Audit-Id of a request. */
import { randomUUID } from 'node:crypto';
import type { RequestHeaders } from '../api-request.js';

const SENT_MAX = 64;

/** Returns the client's Audit-Id if it is usable, otherwise a new one. */
export function auditIdOf({ 'audit-id': sent }: RequestHeaders): string {
  return typeof sent === 'string' && sent !== '' && sent.length <= SENT_MAX ? sent : randomUUID();
}

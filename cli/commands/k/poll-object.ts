/** Waits for an object by polling, which unlike a watch needs only the permission to get it. */
import { setTimeout as pause } from 'node:timers/promises';
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { OUTAGE_MS_MAX } from '../../../client/follow-in-command.js';
import type { ApiObject } from '../../../client/session.js';

const POLL_MS = 250;

/** `object` is undefined if it does not exist. */
export type Goal = (object: ApiObject | undefined) => boolean;

/**
 * Checks at least once, and continues across a restart of the server. Returns false at `deadlineMs`, a time of
 * `performance.now()`. Throws a 404 unless that is the goal.
 */
export async function pollObject(
  client: ClusterClient,
  where: string,
  isReached: Goal,
  deadlineMs = Infinity,
): Promise<boolean> {
  for (let seenAtMs = performance.now(); ; await pause(POLL_MS)) {
    try {
      if (isReached(await client.json<ApiObject>('GET', where, { retry: 'throttled' }))) return true;
      seenAtMs = performance.now();
      if (seenAtMs >= deadlineMs) return false;
    } catch (error) {
      const code = error instanceof ServerError ? error.status.code : undefined;
      if (code === 404 && isReached(undefined)) return true;
      const isOutage = code === undefined || code >= 500;
      if (!isOutage || performance.now() >= Math.min(deadlineMs, seenAtMs + OUTAGE_MS_MAX)) throw error;
    }
  }
}

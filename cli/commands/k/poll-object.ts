/** Waits for an object by polling, which unlike a watch needs only the permission to get it. */
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { OUTAGE_MS_MAX } from '../../../client/follow-in-command.js';
import { hasCode } from '../../../client/server-error.js';
import type { ApiObject } from '../../../client/session.js';
import { ignoreTimeout, Pending, type Wait, waitFor } from '../../../client/wait-for.js';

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
  const wait: Wait = {
    deadlineMs: deadlineMs - performance.now(),
    intervalMs: POLL_MS,
    tolerates: (error) => !(error instanceof ServerError) || (error.status.code ?? 500) >= 500,
    toleranceMs: OUTAGE_MS_MAX,
  };
  const check = async (): Promise<true | Pending> => {
    try {
      return isReached(await client.json<ApiObject>('GET', where, { retry: 'throttled' })) || new Pending();
    } catch (error) {
      if (hasCode(error, 404) && isReached(undefined)) return true;
      throw error;
    }
  };
  return (await waitFor(wait, check).catch(ignoreTimeout)) ?? false;
}

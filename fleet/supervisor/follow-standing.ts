/** Finds out why the control plane refuses this machine, and records it for the agent and for `troupe status`. */
import { Pending, waitFor } from '../../client/wait-for.js';
import { BackOff, withJitter } from '../../schemas/back-off.js';
import { readStanding, writeStanding } from '../../server/node/standing-file.js';
import type { ProcessContext } from '../../server/process/process-ports.js';
import { requestStanding } from '../join/join-client.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { joinAddresses } from '../state/join-addresses.js';
import { agentDirectoryOf, describeStanding, standingRequestOf } from '../state/own-standing.js';

const RETRY_FIRST_MS = 1_000;
/** A request costs about 5 kB. */
const RETRY_MAX_MS = 5 * 60_000;

/**
 * Resolves when the machine is a member, when the control plane is too old to tell, or on abort. A revoked machine keeps
 * asking, so that a restored control plane revokes it again. Never rejects.
 */
export async function followStanding(
  directory: FleetDirectory,
  { clock, random, logger }: Pick<ProcessContext, 'clock' | 'random' | 'logger'>,
  signal: AbortSignal,
): Promise<void> {
  const backOff = new BackOff(RETRY_FIRST_MS, RETRY_MAX_MS);
  const wait = { deadlineMs: Infinity, intervalMs: () => withJitter(backOff.next(), random), clock, signal };
  let attempts = 0;
  const query = async (): Promise<Pending | undefined> => {
    if (signal.aborted) return undefined;
    const attempt = attempts++;
    try {
      const fleet = directory.read();
      const [addresses, data] = [joinAddresses(fleet), agentDirectoryOf(fleet)];
      const route = { address: addresses[attempt % addresses.length]!, proxy: directory.readProxy() };
      const standing = (await requestStanding(route, directory, standingRequestOf(directory))) ?? 'Member';
      if (signal.aborted) return undefined;
      const before = readStanding(data);
      writeStanding(data, standing);
      const problem = describeStanding(readStanding(data), fleet);
      if (!problem) return undefined;
      if (readStanding(data) !== before) logger.warn({}, problem);
    } catch (error) {
      logger.debug({ error: (error as Error).message }, "failed to query this machine's membership");
    }
    return new Pending();
  };
  await waitFor(wait, query).catch(() => {}); // Only the abort rejects.
}

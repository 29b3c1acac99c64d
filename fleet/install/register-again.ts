/** The part of a repeated `troupe join` that registers the machine's key with a control plane that has lost it. */
import type { JoinToken } from '../../schemas/fleet/join-token.js';
import { writeStanding } from '../../server/node/standing-file.js';
import { type JoinTarget, requestJoin, requestStanding } from '../join/join-client.js';
import { settingCatalog } from '../settings/setting-flags.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { agentDirectoryOf, describeStanding, standingRequestOf, writeReceipt } from '../state/own-standing.js';
import { readPersistedMachine } from '../../server/node/persisted-machine.js';

/** Uses the token only if the machine is unknown. Idempotent. Throws one line if the machine may not return. */
export async function registerAgain(token: JoinToken, target: JoinTarget, directory: FleetDirectory): Promise<void> {
  const [fleet, asked] = [directory.read(), standingRequestOf(directory)];
  const answer = (await requestStanding(target, directory, asked)) ?? 'Member';
  const standing = asked.isRevoked ? 'Revoked' : answer;
  const data = agentDirectoryOf(fleet);
  writeStanding(data, standing);
  if (standing === 'Member') return;
  if (standing === 'Revoked' || standing === 'Denied' || (fleet.nonVoting && !token.isNonVoting))
    throw new Error(describeStanding(standing, fleet));
  const runtime = readPersistedMachine(data)?.runtime;
  const { receipt } = await requestJoin(target, directory, {
    id: token.id,
    secret: token.secret,
    machine: asked.machine,
    returning: { site: fleet.site },
    ...(runtime && { runtime }),
    knownFlags: [...settingCatalog().keys()],
  });
  writeReceipt(directory, receipt);
  writeStanding(data, 'Member');
}

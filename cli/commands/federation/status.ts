/** `troupe federation status`: on a hub, its members and Placements; on a member, its hub. */
import type { ConnectOptions } from '../../../client/cluster-client.js';
import type { HttpMemberApi } from '../../../member-agent/transport/http-member-api.js';
import { FEDERATION_NAMESPACE, MULTICLUSTER_VERSION } from '../../../schemas/federation/cluster-profile.js';
import { membershipIn, membershipRef } from '../../../schemas/federation/membership.js';
import type { Placement } from '../../../schemas/federation/placement.js';
import type { Work } from '../../../schemas/federation/work.js';
import { commandLine } from '../../../server/process/command-line.js';
import { listProfiles } from './members.js';
import { withCluster } from './open-cluster.js';
import { type FederationReport, reportOf, statusLines } from './status-view.js';

export interface StatusOptions extends ConnectOptions {
  readonly output?: 'json';
}

export async function readReport(api: HttpMemberApi): Promise<FederationReport | undefined> {
  // Listing the types would install them in a cluster that is not a hub.
  if (!(await api.get({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: FEDERATION_NAMESPACE } })))
    return undefined;
  const [profiles, works, placements] = await Promise.all([
    listProfiles(api),
    api.list({ apiVersion: MULTICLUSTER_VERSION, kind: 'Work' }),
    api.list({ apiVersion: 'troupe.dev/v1', kind: 'Placement' }),
  ]);
  return reportOf(profiles, works as Work[], placements as Placement[]);
}

export function showStatus(options: StatusOptions): Promise<void> {
  return withCluster(options, async (api, url) => {
    const report = await readReport(api);
    const membership = membershipIn(
      await api.get(membershipRef).catch((error) => (report ? undefined : Promise.reject(error))),
    );
    if (!report && !membership)
      throw new Error(
        `the cluster at ${url} is neither a hub nor a member: \`${commandLine('federation', ['token'])}\` makes it a hub`,
      );
    const memberOf = membership && { name: membership.name, hub: membership.places };
    const lines = [
      ...(memberOf ? [`This cluster is the member ${memberOf.name} of the hub at ${memberOf.hub.join(', ')}.`] : []),
      ...(report ? statusLines(report, Date.now()) : []),
    ];
    process.stdout.write(`${options.output ? JSON.stringify({ memberOf, ...report }, null, 2) : lines.join('\n')}\n`);
    if (report && report.problems.length > 0) process.exitCode = 1;
  });
}

/** `troupe federation status`: on a hub, its members and Placements; on a member, its hub. */
import type { ConnectOptions } from '../../../client/cluster-client.js';
import type { HttpMemberApi } from '../../../features/federation/member-agent/transport/http-member-api.js';
import { FEDERATION_NAMESPACE, MULTICLUSTER_VERSION } from '../../../schemas/federation/cluster-profile.js';
import { FEDERATED_LABEL } from '../../../schemas/federation/federated-namespace.js';
import { type Membership, membershipIn, membershipRef } from '../../../schemas/federation/membership.js';
import type { Placement } from '../../../schemas/federation/placement.js';
import type { Work } from '../../../schemas/federation/work.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { listProfiles, readConnection } from './members.js';
import { withCluster } from './open-cluster.js';
import { type FederationReport, reportOf, statusLines } from './status-view.js';
import { stdout } from '../../../server/process/terminal.js';

export interface StatusOptions extends ConnectOptions {
  readonly output?: 'json';
}

export async function readReport(api: HttpMemberApi): Promise<FederationReport | undefined> {
  // Listing the types would install them in a cluster that does not use them.
  const isHub = Boolean(
    await api.get({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: FEDERATION_NAMESPACE } }),
  );
  const federated = isHub
    ? []
    : await api.list({ apiVersion: 'v1', kind: 'Namespace', label: FEDERATED_LABEL }).catch(() => []);
  if (!isHub && federated.length === 0) return undefined;
  const [profiles, works, placements] = await Promise.all([
    isHub ? listProfiles(api) : [],
    isHub ? api.list({ apiVersion: MULTICLUSTER_VERSION, kind: 'Work' }) : [],
    api.list({ apiVersion: 'troupe.dev/v1', kind: 'Placement' }),
  ]);
  return reportOf(profiles, works as Work[], placements as Placement[]);
}

async function describeMembership(api: HttpMemberApi, membership: Membership) {
  const { connectedTo, errors = [] } = (await readConnection(api, membership)) ?? {};
  const { name, places: hub } = membership;
  const lines = [
    `This cluster is the member ${name} of the hub at ${hub.join(', ')}.`,
    ...errors.map((error) => `Its agent cannot connect to ${error}`),
  ];
  if (errors.length === 0)
    lines.push(connectedTo ? `Its agent last reported a connection to ${connectedTo}.` : 'Its agent has not started.');
  return { memberOf: { name, hub, connectedTo, errors }, lines };
}

export function showStatus(options: StatusOptions): Promise<void> {
  return withCluster(options, async (api, url) => {
    const report = await readReport(api);
    const membership = membershipIn(
      await api.get(membershipRef).catch((error) => (report ? undefined : Promise.reject(error))),
    );
    if (!report && !membership)
      throw new Error(
        `the cluster at ${url} is neither a hub nor a member: \`${followUpLine('federation', ['token'])}\` makes it a hub`,
      );
    const { memberOf, lines: ownLines = [] } = membership ? await describeMembership(api, membership) : {};
    const lines = [...ownLines, ...(report ? statusLines(report, Date.now()) : [])];
    if (options.output) stdout.json({ memberOf, ...report });
    else stdout.lines(lines);
    if (report?.problems.length || (memberOf && !memberOf.connectedTo)) process.exitCode = 1;
  });
}

/** Reads the records of members, and implements `troupe federation remove` and `resume`. */
import type { ConnectOptions } from '../../../client/cluster-client.js';
import type { HttpMemberApi } from '../../../features/federation/member-agent/transport/http-member-api.js';
import {
  ACCEPT_RESTORE_ANNOTATION,
  type ClusterProfile,
  FEDERATION_NAMESPACE,
  isHeld,
  isMember,
  MULTICLUSTER_VERSION,
  workNamespaceOf,
} from '../../../schemas/federation/cluster-profile.js';
import {
  connectionRef,
  type HubConnection,
  type Membership,
  recordIn,
} from '../../../schemas/federation/membership.js';
import { commandLine } from '../../../server/process/command-line.js';
import { withCluster } from './open-cluster.js';
import { stdout } from '../../../server/process/terminal.js';

const PROFILE = { apiVersion: MULTICLUSTER_VERSION, kind: 'ClusterProfile' };

export const isTroupe = async (api: HttpMemberApi): Promise<boolean> => (await api.version()).includes('+troupe.');

export async function requireTroupe(api: HttpMemberApi): Promise<void> {
  if (!(await isTroupe(api)))
    throw new Error('a hub must be a Troupe cluster: select the hub with --kubeconfig or --context');
}

/** In a member. Undefined until the agent has tried the current key. */
export async function readConnection(api: HttpMemberApi, { tokenId }: Membership) {
  const connection = recordIn<HubConnection>(await api.get(connectionRef));
  return connection?.tokenId === tokenId ? connection : undefined;
}

/** Installs the type if the cluster does not have it yet. */
export async function listProfiles(api: HttpMemberApi): Promise<ClusterProfile[]> {
  return ((await api.list({ ...PROFILE, namespace: FEDERATION_NAMESPACE })) as ClusterProfile[]).filter(isMember);
}

const namespaceOf = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name: workNamespaceOf(name) },
});
const profileOf = (name: string) => ({ ...PROFILE, metadata: { name, namespace: FEDERATION_NAMESPACE } });

/** Does not install the type in a cluster that is not a hub. */
async function findProfile(api: HttpMemberApi, name: string): Promise<ClusterProfile | undefined> {
  const isHub = await api.get({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: FEDERATION_NAMESPACE } });
  return isHub && ((await api.get(profileOf(name))) as ClusterProfile | undefined);
}

const unknownMember = (name: string) =>
  new Error(
    `the member ${name} does not exist: \`${commandLine('federation', ['status'])}\` on the hub lists the members`,
  );

export function removeMember(name: string, options: ConnectOptions): Promise<void> {
  return withCluster(options, async (api) => {
    const namespace = await api.get(namespaceOf(name));
    if (!(await findProfile(api, name)) && !namespace) throw unknownMember(name);
    await api.delete(profileOf(name));
    if (namespace && !namespace.metadata.deletionTimestamp) await api.delete(namespace);
    stdout.line(
      `Removed ${name}. Its workloads keep running. Run \`${commandLine('federation', ['leave'])}\` there to stop its agent.`,
    );
  });
}

export function resumeMember(name: string, options: ConnectOptions): Promise<void> {
  return withCluster(options, async (api) => {
    const profile = await findProfile(api, name);
    if (!profile) throw unknownMember(name);
    if (!isHeld(profile)) throw new Error(`the member ${name} is not held, so there is nothing to resume`);
    const heldAt = profile.status?.heldAt;
    if (heldAt === undefined) throw new Error(`the member ${name} is held because its Troupe is too old: upgrade it`);
    const own = { uid: profile.metadata.uid, annotations: { [ACCEPT_RESTORE_ANNOTATION]: heldAt } };
    await api.apply({ ...PROFILE, metadata: { ...profileOf(name).metadata, ...own } });
    stdout.line(`${name} will apply the hub's Works. Objects that the hub does not know stay as they are.`);
  });
}

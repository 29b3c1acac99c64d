/** `troupe federation remove` and `resume`, which act on the hub's ClusterProfiles. */
import type { ConnectOptions } from '../../../client/cluster-client.js';
import type { HttpMemberApi } from '../../../member-agent/transport/http-member-api.js';
import {
  ACCEPT_RESTORE_ANNOTATION,
  type ClusterProfile,
  FEDERATION_NAMESPACE,
  isHeld,
  isMember,
  MULTICLUSTER_VERSION,
  workNamespaceOf,
} from '../../../schemas/federation/cluster-profile.js';
import { commandLine } from '../../../server/process/command-line.js';
import { withCluster } from './open-cluster.js';

const PROFILE = { apiVersion: MULTICLUSTER_VERSION, kind: 'ClusterProfile' };

export const isTroupe = async (api: HttpMemberApi): Promise<boolean> => (await api.version()).includes('+troupe.');

export async function requireTroupe(api: HttpMemberApi): Promise<void> {
  if (!(await isTroupe(api)))
    throw new Error("a hub must be a Troupe cluster: select the hub's kubeconfig with --kubeconfig");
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

const unknownMember = (name: string) =>
  new Error(
    `the member ${name} does not exist: \`${commandLine('federation', ['status'])}\` on the hub lists the members`,
  );

export function removeMember(name: string, options: ConnectOptions): Promise<void> {
  return withCluster(options, async (api) => {
    const namespace = await api.get(namespaceOf(name));
    if (!namespace) throw unknownMember(name);
    await api.delete(profileOf(name));
    if (!namespace.metadata.deletionTimestamp) await api.delete(namespace);
    process.stdout.write(
      `Removed ${name}. Its workloads keep running. Run \`${commandLine('federation', ['leave'])}\` there to stop its agent.\n`,
    );
  });
}

export function resumeMember(name: string, options: ConnectOptions): Promise<void> {
  return withCluster(options, async (api) => {
    const profile =
      (await api.get(namespaceOf(name))) && ((await api.get(profileOf(name))) as ClusterProfile | undefined);
    if (!profile) throw unknownMember(name);
    if (!isHeld(profile)) throw new Error(`the member ${name} is not held, so there is nothing to resume`);
    const own = { uid: profile.metadata.uid, annotations: { [ACCEPT_RESTORE_ANNOTATION]: profile.status!.heldAt! } };
    await api.apply({ ...PROFILE, metadata: { ...profileOf(name).metadata, ...own } });
    process.stdout.write(`${name} will apply the hub's Works. Objects that the hub does not know stay as they are.\n`);
  });
}

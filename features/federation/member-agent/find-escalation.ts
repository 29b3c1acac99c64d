/**
 * The hub has checked that a RoleBinding's author holds the role of that name at the hub. The agent therefore binds only
 * roles that mean the same in the member.
 */
import { StatusError } from '../../../schemas/errors.js';
import type { Manifest } from '../../../schemas/federation/work.js';
import { parseExactly } from '../../../schemas/json/slow-json.js';
import type { WorkItem } from '../../../schemas/messages/member-link.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { AcceptedWork } from './accepted-works.js';
import { ownerOf } from './managed-object.js';
import type { MemberApi } from './member-api.js';

const STANDARD_ROLES: readonly string[] = ['view', 'edit', 'admin', 'cluster-admin'];

interface Dependencies {
  readonly api: MemberApi;
  readonly accepted: (name: string) => AcceptedWork | undefined;
}

interface Binding {
  readonly roleRef?: { readonly kind: string; readonly name: string };
  readonly subjects?: readonly object[];
}

export const isRoleBinding = ({ apiVersion, kind }: Manifest): boolean =>
  kind === 'RoleBinding' && apiVersion.startsWith('rbac.authorization.k8s.io/');

/** Returns why the binding may not be applied over `found`, the member's. Rejects if the role cannot be read. */
export async function findEscalation(
  manifest: Manifest,
  found: KubeObject | undefined,
  { api, accepted }: Dependencies,
): Promise<Error | undefined> {
  const [{ roleRef, subjects }, existing] = [manifest as Binding, found as Binding | undefined];
  // The member rejects any other binding itself.
  if (roleRef?.kind !== 'Role' && roleRef?.kind !== 'ClusterRole') return undefined;
  const { kind, name } = roleRef;
  if (kind === 'ClusterRole' && STANDARD_ROLES.includes(name)) return undefined;
  // Access that exists can be kept and revoked. A binding's role cannot change.
  const isBound = (subject: object) => existing?.subjects?.some((other) => deepEqual(subject, other));
  if ((subjects ?? []).every(isBound)) return undefined;
  const namespace = kind === 'Role' ? manifest.metadata.namespace : undefined;
  const role = await api.get({ apiVersion: manifest.apiVersion, kind, metadata: { name, namespace } });
  if (!role) return new StatusError(404, 'NotFound', `waiting for the hub to send the ${kind} ${name}`);
  if (isFromWork(role, accepted(ownerOf(role) ?? ''))) return undefined;
  const message = `the member's ${kind} ${name} is not the hub's: send the role from the hub, or bind it in the member`;
  return new StatusError(403, 'Forbidden', message);
}

/** The rules count too, because a role that is adopted without any keeps the member's. */
function isFromWork(role: KubeObject, work: AcceptedWork | undefined): boolean {
  const manifests = work?.text === undefined ? [] : (parseExactly(work.text) as WorkItem).spec.workload.manifests;
  const { name, namespace } = role.metadata;
  const sent = manifests.find(
    ({ kind, metadata }) => kind === role.kind && metadata.name === name && metadata.namespace === namespace,
  );
  const field = role['aggregationRule'] ? 'aggregationRule' : 'rules';
  return sent !== undefined && deepEqual(sent[field] ?? [], role[field] ?? []);
}

/**
 * Troupe creates the CRDs of the Gateway API and of SIG Multicluster on first use. No user chose their content,
 * so their fields never conflict with a release that a user installs. They are recognized by their field manager.
 */
import type { KubeObject } from '../meta/object.js';
import type { ManagedEntry } from './managed-fields.js';

const SERVER_MANAGER = 'kube-apiserver';

export const isUpstreamDefinitionName = (name = ''): boolean =>
  name.endsWith('.gateway.networking.k8s.io') ||
  /^(service(ex|im)ports|clusterprofiles|works)\.multicluster\.x-k8s\.io$/.test(name);

const isServerEntry = ({ manager, operation }: ManagedEntry): boolean =>
  manager === SERVER_MANAGER && operation === 'Update';

/** Whether the entry comes from Troupe's own creation of such a CRD. */
export const isBundledEntry = ({ kind, metadata }: KubeObject, entry: ManagedEntry): boolean =>
  isServerEntry(entry) && kind === 'CustomResourceDefinition' && isUpstreamDefinitionName(metadata.name);

/** Whether only Troupe has written the CRD so far, ignoring its status. */
export function isBundledDefinition(entries: readonly ManagedEntry[]): boolean {
  const writers = entries.filter(({ subresource }) => subresource === '');
  return writers.length > 0 && writers.every(isServerEntry);
}

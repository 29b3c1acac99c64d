/**
 * Troupe creates the Gateway API's CRDs on first use. No user chose their content, so their fields never conflict with
 * a release that a user installs. They are recognized by their field manager, which earlier versions used too.
 */
import type { KubeObject } from '../meta/object.js';
import type { ManagedEntry } from './managed-fields.js';

const SERVER_MANAGER = 'kube-apiserver';

export const isGatewayApiDefinitionName = (name: string | undefined): boolean =>
  name?.endsWith('.gateway.networking.k8s.io') === true;

/** Whether the entry comes from Troupe's own creation of such a CRD. */
export const isBundledEntry = ({ kind, metadata }: KubeObject, { manager, operation }: ManagedEntry): boolean =>
  manager === SERVER_MANAGER &&
  operation === 'Update' &&
  kind === 'CustomResourceDefinition' &&
  isGatewayApiDefinitionName(metadata.name);

/** Whether only Troupe has written the CRD so far, ignoring its status. */
export function isBundledDefinition(object: KubeObject, entries: readonly ManagedEntry[]): boolean {
  const writers = entries.filter(({ subresource }) => subresource === '');
  return writers.length > 0 && writers.every((entry) => isBundledEntry(object, entry));
}

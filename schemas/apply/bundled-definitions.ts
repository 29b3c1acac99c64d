/**
 * Troupe creates the Gateway API's CRDs on first use. Nobody chose their content, so their fields give way to any
 * release that a user installs. They are recognized by their field manager, which earlier versions used too.
 */
import type { KubeObject } from '../meta/object.js';
import type { ManagedEntry } from './managed-fields.js';

const SERVER_MANAGER = 'kube-apiserver';

export const isGatewayApiDefinitionName = (name: string | undefined): boolean =>
  name?.endsWith('.gateway.networking.k8s.io') === true;

/** True for the entry that Troupe's own creation of such a CRD has left. */
export const isBundledEntry = ({ kind, metadata }: KubeObject, { manager, operation }: ManagedEntry): boolean =>
  manager === SERVER_MANAGER &&
  operation === 'Update' &&
  kind === 'CustomResourceDefinition' &&
  isGatewayApiDefinitionName(metadata.name);

/** True while nobody but Troupe has written the CRD, apart from its status. */
export function isBundledDefinition(object: KubeObject, entries: readonly ManagedEntry[]): boolean {
  const writers = entries.filter(({ subresource }) => subresource === '');
  return writers.length > 0 && writers.every((entry) => isBundledEntry(object, entry));
}

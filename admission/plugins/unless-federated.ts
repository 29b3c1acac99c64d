/** Keeps a plugin out of federated namespaces. */
import type { AdmissionPlugin, AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import { andThen, type ObjectLookup } from '../../runtime/writes/object-lookup.js';
import { isFederated } from '../../schemas/federation/federated-namespace.js';

export const isInFederatedNamespace = (known: ObjectLookup, { object }: AdmissionRequest) =>
  andThen(known.find('namespaces', object?.metadata.namespace ?? ''), isFederated);

/** Skips a plugin that depends on the hub's own classes or nodes. Each member's admission decides instead. */
export function unlessFederated(known: ObjectLookup, plugin: AdmissionPlugin): AdmissionPlugin {
  const unless = <R>(request: AdmissionRequest, act: () => R | Promise<R>) =>
    andThen<boolean, R | undefined>(isInFederatedNamespace(known, request), (is) => (is ? undefined : act()));
  return {
    ...plugin,
    ...(plugin.change && { change: (request, round) => unless(request, () => plugin.change!(request, round)) }),
    ...(plugin.check && { check: (request) => unless(request, () => plugin.check!(request)) }),
  };
}

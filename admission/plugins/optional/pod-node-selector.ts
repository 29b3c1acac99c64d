/** PodNodeSelector: restricts a namespace's pods to the nodes that an administrator has selected for it. */
import type { NodeSelectors } from '../../configuration/node-selectors.js';
import { ForbiddenError } from '../../../schemas/errors.js';
import { containsLabels, type Labels } from '../../../schemas/meta/label-selector.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { type ObjectLookup, andThen } from '../../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';
import { isNewPod } from '../completed-pod.js';
import { haveConflict, parseLabels } from './label-maps.js';
import { specOf, withSpec } from './pods.js';
import { nameForDenial } from '../../../runtime/writes/name-for-denial.js';

const ANNOTATION = 'scheduler.alpha.kubernetes.io/node-selector';

export function podNodeSelector(known: ObjectLookup, selectors: NodeSelectors): AdmissionPlugin {
  const wanted = ({ object }: AdmissionRequest) =>
    andThen(known.find('namespaces', object?.metadata.namespace ?? ''), (namespace) => {
      const own = namespace?.object.metadata.annotations?.[ANNOTATION];
      return parseLabels(own ?? selectors['clusterDefaultNodeSelector'] ?? '');
    });

  function check(object: KubeObject, ofNamespace: Labels): void {
    const own = specOf(object).nodeSelector ?? {};
    if (haveConflict(ofNamespace, own))
      refuse(object, 'pod node label selector conflicts with its namespace node label selector');
    const allowed = parseLabels(selectors[object.metadata.namespace ?? ''] ?? '');
    if (Object.keys(allowed).length > 0 && !containsLabels(own, allowed))
      refuse(object, 'pod node label selector labels conflict with its namespace whitelist');
  }

  return {
    name: 'PodNodeSelector',
    handles: isNewPod,
    change: (request) =>
      andThen(wanted(request), (ofNamespace) => {
        const own = specOf(request.object).nodeSelector ?? {};
        const all = { ...ofNamespace, ...own };
        const changed = Object.keys(all).length > 0 ? withSpec(request, { nodeSelector: all }) : request.object;
        if (haveConflict(ofNamespace, own)) check(request.object!, ofNamespace);
        if (changed) check(changed, ofNamespace);
        return changed;
      }),
    check: (request) => andThen(wanted(request), (ofNamespace) => check(request.object!, ofNamespace)),
  };
}

function refuse(pod: KubeObject, reason: string): never {
  throw new ForbiddenError({ group: '', resource: 'pods', name: nameForDenial(pod) }, reason);
}

/** PodNodeSelector: restricts a namespace's pods to the nodes that an administrator has selected for it. */
import type { NodeSelectors } from '../../configuration/node-selectors.js';
import { ForbiddenError } from '../../../schemas/errors.js';
import { containsLabels, type Labels } from '../../../schemas/meta/label-selector.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { type KnownObjects, whenThere } from '../../../runtime/writes/known-objects.js';
import type { AdmissionPlugIn, AdmissionRequest } from '../../../runtime/writes/plug-in.js';
import { isNewPod } from '../completed-pod.js';
import { conflict, labelsIn } from './label-maps.js';
import { specOf, withSpec } from './pods.js';
import { refusedName } from '../../../runtime/writes/refused-name.js';

const ANNOTATION = 'scheduler.alpha.kubernetes.io/node-selector';

export function podNodeSelector(known: KnownObjects, selectors: NodeSelectors): AdmissionPlugIn {
  const wanted = ({ object }: AdmissionRequest) =>
    whenThere(known.find('namespaces', object?.metadata.namespace ?? ''), (namespace) => {
      const own = namespace?.object.metadata.annotations?.[ANNOTATION];
      return labelsIn(own ?? selectors['clusterDefaultNodeSelector'] ?? '');
    });

  function check(object: KubeObject, ofNamespace: Labels): void {
    const own = specOf(object).nodeSelector ?? {};
    if (conflict(ofNamespace, own))
      refuse(object, 'pod node label selector conflicts with its namespace node label selector');
    const allowed = labelsIn(selectors[object.metadata.namespace ?? ''] ?? '');
    if (Object.keys(allowed).length > 0 && !containsLabels(own, allowed))
      refuse(object, 'pod node label selector labels conflict with its namespace whitelist');
  }

  return {
    name: 'PodNodeSelector',
    looksAt: isNewPod,
    change: (request) =>
      whenThere(wanted(request), (ofNamespace) => {
        const own = specOf(request.object).nodeSelector ?? {};
        const all = { ...ofNamespace, ...own };
        const changed = Object.keys(all).length > 0 ? withSpec(request, { nodeSelector: all }) : request.object;
        if (conflict(ofNamespace, own)) check(request.object!, ofNamespace);
        if (changed) check(changed, ofNamespace);
        return changed;
      }),
    check: (request) => whenThere(wanted(request), (ofNamespace) => check(request.object!, ofNamespace)),
  };
}

function refuse(pod: KubeObject, why: string): never {
  throw new ForbiddenError({ group: '', resource: 'pods', name: refusedName(pod) }, why);
}

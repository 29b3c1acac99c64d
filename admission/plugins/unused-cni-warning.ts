/** Warns when a pod or DaemonSet installs a CNI plug-in that some nodes never call. It would look healthy there. */
import { describeUnusedPlugin, installsCniPlugin } from '../../networking/services/network-plugin.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { type ObjectLookup, andThen } from '../../runtime/writes/object-lookup.js';
import { hasExternalNetwork } from '../../schemas/addresses/pod-ranges.js';
import type { Pod } from '../../schemas/meta/object.js';
import { namesOfNodes } from './node-names.js';

type PodOrDaemonSet = { readonly spec?: Pod['spec'] & { readonly template?: Partial<Pick<Pod, 'spec'>> } };

export const unusedCniWarning = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'UnusedCniPlugin',
  handles: ({ definition: { type }, operation, subresource }) =>
    operation === 'CREATE' && subresource === '' && (type === 'pods' || type === 'daemonsets.apps'),
  change({ object, warnings }) {
    const { spec } = (object ?? {}) as PodOrDaemonSet;
    if (!installsCniPlugin(spec?.template?.spec ?? spec)) return undefined;
    return andThen(known.all('nodes'), (nodes) => {
      const without = nodes.filter((node) => !hasExternalNetwork(node));
      if (without.length > 0) warnings.push(describeUnusedPlugin(namesOfNodes(without)));
      return undefined;
    });
  },
});

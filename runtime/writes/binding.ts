/** Presents a bind to admission plugins as the Binding that a Kubernetes client would send. */
import type { Bind } from '../../schemas/messages/resource.js';
import { type KubeObject, type ObjectKey, splitKey } from '../../schemas/meta/object.js';

export function bindingOf(key: ObjectKey, { uid, node, labels, annotations }: Bind): KubeObject {
  const { namespace, name } = splitKey(key);
  const metadata = { name, namespace, uid, resourceVersion: '', creationTimestamp: '', labels, annotations };
  return { apiVersion: 'v1', kind: 'Binding', metadata, target: { kind: 'Node', name: node } };
}

/** The Binding's labels and annotations, which are copied to the pod. */
export const bindingMetadata = ({
  metadata: { labels, annotations },
}: KubeObject): Pick<Bind, 'labels' | 'annotations'> => ({
  ...(labels && { labels }),
  ...(annotations && { annotations }),
});

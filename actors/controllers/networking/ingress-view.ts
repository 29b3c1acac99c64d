/** Views of Ingresses and of the nodes that serve them. */
import type { IIngress } from '../../../schemas/api/networking-v1.js';
import type { ViewSpec } from '../../../runtime/views/view.js';
import { type IngressItem, ingressFeed } from '../../../schemas/messages/ingress-feeds.js';
import { type IngressNode, toIngressNode } from '../../../networking/ingress/ingress-status.js';
import type { KubeObject, Node } from '../../../schemas/meta/object.js';

export const proxyNodesView: ViewSpec<IngressNode> = { type: 'nodes', project: (node) => toIngressNode(node as Node) };

export interface ObservedIngress {
  readonly uid: string;
  readonly item: IngressItem;
  /** `status.loadBalancer.ingress`. */
  readonly addresses: NonNullable<NonNullable<NonNullable<IIngress['status']>['loadBalancer']>['ingress']>;
}

export const ingressesView: ViewSpec<ObservedIngress> = {
  type: ingressFeed.type,
  project(object: KubeObject & Pick<IIngress, 'status'>) {
    const item = ingressFeed.project(object);
    return item && { uid: object.metadata.uid, item, addresses: object.status?.loadBalancer?.ingress ?? [] };
  },
};

/** What the disconnection policies share with their controller. */
import type { ControllerContext } from '../../../../runtime/reconcile/controller.js';
import type { View } from '../../../../runtime/views/view.js';
import type { NodeItem } from '../../node-view.js';
import type { PodItem } from '../../pod-view.js';
import type { SilentNodes } from '../silent-nodes.js';

export interface PolicyContext extends Pick<ControllerContext, 'clock' | 'events'> {
  readonly nodes: View<NodeItem>;
  readonly pods: View<PodItem>;
  readonly silence: SilentNodes;
}

/** How often a node that is not ready is looked at, because neither silence nor free capacity causes a change. */
export const RECHECK_MS = 15_000;

export const podReference = ({ namespace, name, uid }: Pick<PodItem, 'namespace' | 'name' | 'uid'>) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { namespace, name, uid },
});

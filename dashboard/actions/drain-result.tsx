/** Reports whether a node is drained. It follows the cluster, because a user may then switch the machine off. */
import type { ReactElement } from 'react';
import { keyOfObject, type Node, type Pod } from '../../schemas/meta/object.js';
import { staysOnNode } from '../../schemas/workloads/drain-rules.js';
import { resources } from '../data/resource.js';
import { useList } from '../data/use-list.js';
import { useObject } from '../data/use-object.js';
import { ErrorNotice, Loading, Notice } from '../ui/states.js';
import { plural, Text } from '../ui/text.js';
import { type DrainPlan, findNodeChange, PODS_PER_NODE_MAX } from './drain.js';

const PODS_NAMED_MAX = 5;

export function DrainResult({ plan }: { plan: DrainPlan }): ReactElement {
  const node = useObject<Node>(resources.nodes, undefined, plan.node);
  const pods = useList<Pod>(resources.pods, { fieldSelector: `spec.nodeName=${plan.node}`, limit: PODS_PER_NODE_MAX });
  const error = node.error ?? pods.error;
  if (error) return <ErrorNotice title="Could not check whether the node is drained" error={error} />;
  if (!node.data || !pods.data) return <Loading label="Checking the node" />;
  const change = findNodeChange(node.data, plan);
  if (change !== undefined)
    return (
      <Notice tone="error" title="The node is not drained">
        {change}
      </Notice>
    );
  const left = pods.data.items.filter((pod) => !staysOnNode(pod));
  if (left.length > 0)
    return (
      <Notice tone="error" title={`The node still has ${plural(left.length, 'pod')}`}>
        <Text>{left.slice(0, PODS_NAMED_MAX).map(keyOfObject).join(', ')}</Text>
        {left.length > PODS_NAMED_MAX && ', …'}
      </Notice>
    );
  return (
    <Notice tone="ok" title="The node is drained">
      Uncordon it when it should run pods again.
    </Notice>
  );
}

import test from 'ava';
import { mergeNode } from '../../../../actors/node-links/node-merge.js';
import { FLAG_LABELS_ANNOTATION } from '../../../../schemas/kinds/core/node-labels.js';
import type { Node } from '../../../../schemas/meta/object.js';

const aNode = (labels: Record<string, string>, flagKeys?: string) =>
  ({ metadata: { labels, ...(flagKeys && { annotations: { [FLAG_LABELS_ANNOTATION]: flagKeys } }) } }) as Node;

test("a registration removes the labels of an earlier --node-labels, and keeps an administrator's", (t) => {
  const stored = aNode({ disk: 'ssd', zone: 'a', team: 'blue' }, 'disk,zone');
  t.deepEqual(mergeNode(stored, aNode({ zone: 'b' }, 'zone')), aNode({ zone: 'b', team: 'blue' }, 'zone'));
  t.deepEqual(mergeNode(stored, aNode({})), aNode({ team: 'blue' }));
  t.is(mergeNode(stored, aNode({ disk: 'ssd', zone: 'a' }, 'disk,zone')), undefined);
});

import test from 'ava';
import { publishedAt, toIngressNode } from '../../../../networking/ingress/ingress-status.js';
import {
  INGRESS_PROXY_CONDITION,
  type NodeIngressProxy,
  toIngressProxyCondition,
} from '../../../../networking/proxy/node-condition.js';
import type { Node } from '../../../../schemas/meta/object.js';

test("a node's external address is published while its proxy serves, and is kept while its agent restarts", (t) => {
  const published = (proxy: NodeIngressProxy | undefined, known: string[] = []) => {
    const addresses = [
      { type: 'InternalIP', address: '192.0.2.1' },
      { type: 'ExternalIP', address: '203.0.113.7' },
    ];
    const serving = proxy ? [{ type: INGRESS_PROXY_CONDITION, ...toIngressProxyCondition(proxy) }] : [];
    const conditions = [{ type: 'Ready', status: 'True' }, ...serving];
    return publishedAt([toIngressNode({ metadata: { name: 'n' }, status: { addresses, conditions } } as Node)!], known);
  };
  t.deepEqual(published({ addresses: ['192.0.2.1'] }), ['203.0.113.7']);
  t.deepEqual(published({ problem: 'port 80 is in use' }), []);
  t.deepEqual(published(undefined), []);
  t.deepEqual(published(undefined, ['203.0.113.7']), ['203.0.113.7']);
});

import test from 'ava';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { observeDomains } from '../../../../compose/deploy/observe-domains.js';
import type { Plan } from '../../../../compose/deploy/plan.js';
import { StackApi } from '../../../../compose/deploy/stack-api.js';
import { labelsOfStack } from '../../../../schemas/stacks/stack-labels.js';
import { rsaCertificate } from '../../../harness/fixtures/rsa-certificate.js';

test('a deployment waits for the pending certificate of an unchanged domain', async (t) => {
  const ingress = {
    kind: 'Ingress',
    metadata: { namespace: 'shop', name: 'domain.rsa.example', labels: labelsOfStack('shop', 'web') },
    spec: { rules: [{ host: 'rsa.example' }], tls: [{ secretName: 'tls.rsa.example' }] },
    status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } },
  };
  const secrets: object[] = [];
  const lists: Record<string, object[]> = { ingresses: [ingress], secrets };
  const json = async (_method: string, path: string): Promise<object> => ({
    metadata: {},
    items: lists[path.split('/').at(-1)!] ?? [],
  });
  function issue(): void {
    secrets.push({ metadata: { name: 'tls.rsa.example' }, data: { 'tls.crt': btoa(rsaCertificate.chain) } });
  }
  const api = new StackApi({ json } as unknown as ClusterClient, 'shop');
  const plan = { shared: [{ object: ingress, action: 'keep' }] } as unknown as Plan;
  const states = await observeDomains(api, plan, Number.POSITIVE_INFINITY, { progress: issue, warn: t.fail });
  t.like(states, [{ url: 'https://rsa.example', phase: 'ready' }]);
});

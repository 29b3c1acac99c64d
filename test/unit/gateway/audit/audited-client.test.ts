/** Writes by the cluster's own components, and the audit events that they produce. */
import test, { type ExecutionContext } from 'ava';
import { systemOriginator } from '../../../../server/wiring/system-originator.js';
import { AuditedClient } from '../../../../gateway/audit/audited-client.js';
import type { AdmissionPlugin } from '../../../../runtime/writes/admission-plugin.js';
import type { Originator } from '../../../../runtime/writes/resource-client.js';
import { parseAuditPolicy } from '../../../../schemas/audit/read-audit-policy.js';
import { StatusError } from '../../../../schemas/errors.js';
import { startStage } from '../../../harness/stage/stage.js';

const MAPS = '/api/v1/namespaces/default/configmaps';
const aMap = (name: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default' } });

const judge: AdmissionPlugin = {
  name: 'Judge',
  handles: ({ definition, operation }) => definition.type === 'configmaps' && operation === 'CREATE',
  check({ key, originator }) {
    originator.annotate?.('example.com/judged', key);
    if (key === 'default/bad') throw new StatusError(403, 'Forbidden', 'not this one');
  },
};

async function audited(t: ExecutionContext, ...rules: readonly object[]) {
  const { clock, controlPlane } = await startStage({ plugins: [judge] });
  t.teardown(() => controlPlane.stop());
  const events: any[] = [];
  const sink = { write: async (line: string) => void events.push(JSON.parse(line)) };
  const policy = parseAuditPolicy({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules });
  const clientOf = (originator: Originator) => controlPlane.clientFor('test').as(originator);
  const parts = { policy, clock, sink, kinds: controlPlane.kinds };
  return { events, client: new AuditedClient(parts, systemOriginator('job-controller'), clientOf) };
}

const ANSWERS = { level: 'Request', omitStages: ['RequestReceived'] };

test('a create by a controller is audited under its service account, with admission annotations', async (t) => {
  const { events, client } = await audited(t, { level: 'RequestResponse' });
  const { stored } = await client.by((asks) => asks).create('configmaps', aMap('a'));
  t.like(events, [
    { stage: 'RequestReceived', auditID: events[1].auditID },
    {
      stage: 'ResponseComplete',
      requestURI: MAPS,
      verb: 'create',
      user: { username: 'system:serviceaccount:kube-system:job-controller' },
      objectRef: { resource: 'configmaps', namespace: 'default', name: 'a', apiVersion: 'v1' },
      responseStatus: { code: 201 },
      requestObject: aMap('a'),
      responseObject: { metadata: { uid: stored.object.metadata.uid } },
      annotations: { 'example.com/judged': 'default/a' },
    },
  ]);
  t.is(events.length, 2);
});

test('a write that admission denies is audited with the denial', async (t) => {
  const { events, client } = await audited(t, ANSWERS);
  await t.throwsAsync(client.create('configmaps', aMap('bad')), { message: 'not this one' });
  t.like(events, [{ responseStatus: { code: 403, reason: 'Forbidden', message: 'not this one' } }]);
});

test('each write is audited once with its verb, but reads and skipped updates are not', async (t) => {
  const { events, client } = await audited(t, { level: 'None', verbs: ['create'] }, ANSWERS);
  const { uid } = (await client.create('configmaps', aMap('a'))).stored.object.metadata;
  await client.update('configmaps', 'default/a', uid, () => undefined);
  await client.update('configmaps', 'default/a', uid, (map) => ({ ...map, data: { a: '1' } }));
  const patch = [{ op: 'add', path: '/data/b', value: '2' }];
  await client.patch('configmaps', 'default/a', { patchType: 'json', patch, target: '' });
  await client.delete('configmaps', 'default/a');
  const home = await client.read('namespaces', 'default');
  await client.updateStatus('namespaces', 'default', home?.object.metadata.uid ?? '', () => ({ phase: 'Active' }));
  t.deepEqual(
    events.map(({ verb, requestURI, responseStatus }) => `${verb} ${requestURI} ${responseStatus.code}`),
    [
      `update ${MAPS}/a 200`,
      `patch ${MAPS}/a 200`,
      `delete ${MAPS}/a 200`,
      'update /api/v1/namespaces/default/status 200',
    ],
  );
  t.deepEqual([events[0].requestObject.data, events[1].requestObject], [{ a: '1' }, patch]);
});

test('user writes are left to the gateway to audit, and expiries and hidden types are not audited', async (t) => {
  const { events, client } = await audited(t, ANSWERS);
  await client.as({ username: 'anna', groups: [], class: 'user' }).create('configmaps', aMap('a'));
  await client.delete('configmaps', 'default/a', {}, { isExpiry: true });
  await t.throwsAsync(client.delete('nodeports.troupe.dev', '30000'), { message: /not found/ });
  t.deepEqual(events, []);
});

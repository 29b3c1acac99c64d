import test from 'ava';
import { ApiStage } from '../../harness/stage/api-stage.js';
import { webhookServer } from '../../harness/servers/webhook-server.js';
import { WebhookStage } from '../../harness/stage/webhook-stage.js';

const MERGE = { 'content-type': 'application/merge-patch+json' };
const APPLY = { 'content-type': 'application/apply-patch+yaml' };
const path = (version: string) => `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers/web`;
const cpu = (averageUtilization: number) => [
  { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization } } },
];

function apply(api: ApiStage, manager: string, version: string, fields: object, query = '') {
  const spec = {
    scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
    maxReplicas: 3,
    ...fields,
  };
  const object = {
    apiVersion: `autoscaling/${version}`,
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'web' },
    spec,
  };
  return api.request('PATCH', `${path(version)}?fieldManager=${manager}${query}`, object, APPLY);
}

test('a dry run of an autoscaling/v1 patch changes nothing, so the real patch works after it', async (t) => {
  const api = await ApiStage.start(t);
  const { body: created } = await apply(api, 'one', 'v1', { targetCPUUtilizationPercentage: 50 });
  const patch = { metadata: { labels: { version: '2' } } };
  for (const query of ['&dryRun=All', '']) {
    const patched = await api.ok('PATCH', `${path('v1')}?fieldValidation=Strict${query}`, patch, MERGE);
    t.deepEqual([patched.spec, patched.metadata.generation], [created.spec, 1]);
  }
});

test('a mutating webhook sees only the target that an autoscaling/v1 client has set', async (t) => {
  const stage = await WebhookStage.start(t);
  const server = await webhookServer(t, {});
  const rules = [{ operations: ['*'], apiGroups: ['autoscaling'], apiVersions: ['v2'], resources: ['*'] }];
  await stage.register('Mutating', server, { rules });
  await apply(stage.api, 'one', 'v1', { targetCPUUtilizationPercentage: 50 });
  await stage.api.ok('PATCH', `${path('v1')}?fieldValidation=Strict`, { metadata: { labels: { a: 'b' } } }, MERGE);
  t.deepEqual(
    server.asked.map(({ object }) => object.spec.metrics),
    [cpu(50), cpu(50)],
  );
});

test('managers of an autoscaler conflict across its versions, and lose the field to a patch', async (t) => {
  const api = await ApiStage.start(t);
  await apply(api, 'old', 'v1', { targetCPUUtilizationPercentage: 50 });
  const refused = await apply(api, 'new', 'v2', { metrics: cpu(60) });
  t.regex(refused.body.message, /conflict with "old": \.spec\.targetCPUUtilizationPercentage$/);
  t.is((await apply(api, 'new', 'v2', { metrics: cpu(60) }, '&force=true')).status, 200);
  const back = await apply(api, 'old', 'v1', { targetCPUUtilizationPercentage: 50 });
  t.regex(back.body.message, /conflict with "new": \.spec\.metrics$/);
  const patched = await api.ok('PATCH', path('v1'), { spec: { targetCPUUtilizationPercentage: 70 } }, MERGE);
  t.false(JSON.stringify(patched.metadata.managedFields).includes('f:metrics'));
});

test("an autoscaler's target that was applied in v1 returns to its default when v2 omits it", async (t) => {
  const api = await ApiStage.start(t);
  await apply(api, 'one', 'v1', { targetCPUUtilizationPercentage: 50 });
  t.deepEqual((await apply(api, 'one', 'v2', {})).body.spec.metrics, cpu(80));
});

test('a write to an Event forgets the managers of its other group', async (t) => {
  const api = await ApiStage.start(t);
  const write = (prefix: string, manager: string, fields: object) => {
    const object = { kind: 'Event', metadata: { name: 'e' }, ...fields };
    return api.request('PATCH', `${prefix}/namespaces/default/events/e?fieldManager=${manager}`, object, APPLY);
  };
  await write('/api/v1', 'old', { apiVersion: 'v1', involvedObject: { namespace: 'default' }, message: 'a' });
  const { body } = await write('/apis/events.k8s.io/v1', 'new', { apiVersion: 'events.k8s.io/v1', note: 'a' });
  t.deepEqual(
    body.metadata.managedFields.map(({ manager }: any) => manager),
    ['new'],
  );
});

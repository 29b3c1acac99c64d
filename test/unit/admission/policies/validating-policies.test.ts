import test from 'ava';
import { ApiStage } from '../../../harness/stage/api-stage.js';
import { aMap, aRule, bindPolicy, bindingsOf, MAPS, pathOf, type Rules } from './bound-policy.js';

const KIND = 'ValidatingAdmissionPolicy';

/** Binds a policy with the Deny action, unless `binding` overrides it. */
const bind = (api: ApiStage, { binding, ...rules }: Omit<Rules, 'kind'>) =>
  bindPolicy(api, { kind: KIND, ...rules, binding: { validationActions: ['Deny'], ...binding } });

/** Returns the status code. For a denial, also returns the reason and the message after "denied request:". */
async function tried(api: ApiStage, object: { metadata: object }, method = 'POST', target = MAPS) {
  const { status, body } = await api.request(method, target, object);
  return status < 300 ? status : [status, body.reason, body.message.replace(/^.* denied request: /, '')];
}

test('a write that violates a bound policy is denied with the failed expression', async (t) => {
  const api = await ApiStage.start(t);
  await api.ok('POST', MAPS, aMap('before'));
  await bind(api, { spec: { validations: [{ expression: "has(object.data) && object.data.tier == 'gold'" }] } });
  const refused = await api.request('POST', MAPS, aMap('a', { tier: 'tin' }));
  const why = `ValidatingAdmissionPolicy 'p' with binding 'p' denied request: failed expression: has(object.data) && object.data.tier == 'gold'`;
  t.deepEqual([refused.status, refused.body.reason], [422, 'Invalid']);
  t.is(refused.body.message, `configmaps "a" is forbidden: ${why}`);
  t.deepEqual(refused.body.details, { name: 'a', kind: 'configmaps', causes: [{ message: why }] });
  t.is(await tried(api, aMap('a', { tier: 'gold' })), 201);
  t.like(await tried(api, aMap('before', { tier: 'tin' }), 'PUT', `${MAPS}/before`), [422]);
  await api.ok('DELETE', `${bindingsOf(KIND)}/p`);
  t.is(await tried(api, aMap('b', { tier: 'tin' })), 201, 'a policy without a binding has no effect');
});

test('a violation reports its reason and message, or the result of its messageExpression', async (t) => {
  const api = await ApiStage.start(t);
  const variables = [
    { name: 'size', expression: 'object.data.size' },
    { name: 'isBig', expression: 'int(variables.size) > 9' },
  ];
  const validations = [
    {
      expression: '!variables.isBig',
      reason: 'Forbidden',
      message: 'too big',
      messageExpression: "variables.size + ' is too big for ' + request.namespace",
    },
    { expression: "object.data.size != '5'", message: ' not five ', messageExpression: "'a\\nb'" },
  ];
  await bind(api, { spec: { variables, validations } });
  t.deepEqual(await tried(api, aMap('a', { size: '12' })), [403, 'Forbidden', '12 is too big for default']);
  t.deepEqual(await tried(api, aMap('a', { size: '5' })), [422, 'Invalid', 'not five']);
  t.is(await tried(api, aMap('a', { size: '4' })), 201);
  const failed =
    'composited variable "isBig" fails to evaluate: composited variable "size" fails to evaluate: no such key: size';
  t.deepEqual(await tried(api, aMap('b', { no: 'size' })), [
    422,
    'Invalid',
    `expression '!variables.isBig' resulted in error: ${failed}`,
  ]);
});

test('an evaluation error denies the write, unless failurePolicy is Ignore', async (t) => {
  const api = await ApiStage.start(t);
  const validations = [{ expression: 'object.data.missing == 1' }];
  await bind(api, { name: 'lax', spec: { validations, failurePolicy: 'Ignore' } });
  t.is(await tried(api, aMap('a')), 201);
  const list = 'object.data.list.split(",")';
  const costly = `${list}.all(a, ${list}.all(b, ${list}.all(c, a + b + c != "!")))`;
  await bind(api, { name: 'slow', spec: { validations: [{ expression: costly }] } });
  const many = Array.from({ length: 1_000 }, (_, i) => i).join();
  const [, , message] = (await tried(api, aMap('b', { list: many }))) as string[];
  t.is(message, `expression '${costly}' resulted in error: operation cancelled: actual cost limit exceeded`);
});

test('an expensive policy yields to the event loop and stops at its cost budget', async (t) => {
  const api = await ApiStage.start(t);
  const list = 'object.data.list.split(",")';
  const expression = `${list}.all(a, ${list}.all(b, a + b != "!"))`;
  await bind(api, { name: 'slow', spec: { validations: Array.from({ length: 30 }, () => ({ expression })) } });
  const many = Array.from({ length: 330 }, (_, i) => i).join();
  let turns = 0;
  const count = () => setImmediate(() => (turns++, isOver || count()));
  let isOver = false;
  count();
  const [, , message] = (await tried(api, aMap('b', { list: many }))) as string[];
  isOver = true;
  t.is(message, 'validation failed due to running out of cost budget, no further validation rules will be run');
  t.true(turns > 8, String(turns));
});

test('a policy applies only to writes that match its rules, selectors, conditions and binding', async (t) => {
  const api = await ApiStage.start(t);
  const matchConstraints = {
    resourceRules: [aRule()],
    excludeResourceRules: [aRule({ resourceNames: ['free'] })],
    objectSelector: { matchLabels: { judged: 'yes' } },
  };
  const matchConditions = [
    { name: 'people', expression: "request.userInfo.username == 'admin' && !('skip' in object.data)" },
  ];
  const spec = { matchConstraints, matchConditions, validations: [{ expression: 'false' }] };
  const matchResources = { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'default' } } };
  await bind(api, { spec, binding: { matchResources } });
  const judged = { judged: 'yes' };
  t.like(await tried(api, aMap('a', { a: 'b' }, judged)), [422]);
  t.is(await tried(api, aMap('a', { a: 'b' })), 201);
  t.is(await tried(api, aMap('free', { a: 'b' }, judged)), 201);
  t.is(await tried(api, aMap('skipped', { skip: '' }, judged)), 201);
  t.is(await tried(api, aMap('a', { a: 'b' }, judged), 'POST', MAPS.replace('default', 'kube-system')), 201);
});

test('a policy is evaluated once for each parameter object', async (t) => {
  const api = await ApiStage.start(t);
  const spec = {
    paramKind: { apiVersion: 'v1', kind: 'Secret' },
    validations: [
      {
        expression: 'params == null || object.data.size != params.metadata.labels.no',
        messageExpression: "'not ' + params.metadata.labels.no",
      },
    ],
  };
  const paramRef = { selector: { matchLabels: { limits: 'size' } }, parameterNotFoundAction: 'Deny' };
  await bind(api, { spec, binding: { paramRef } });
  const none = 'failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction';
  t.deepEqual(await tried(api, aMap('a', { size: '1' })), [422, 'Invalid', none]);
  for (const no of ['1', '2']) {
    const metadata = { name: `s${no}`, labels: { limits: 'size', no } };
    await api.ok('POST', '/api/v1/namespaces/default/secrets', { apiVersion: 'v1', kind: 'Secret', metadata });
  }
  t.deepEqual(await tried(api, aMap('a', { size: '1' })), [422, 'Invalid', 'not 1']);
  t.deepEqual(await tried(api, aMap('a', { size: '2' })), [422, 'Invalid', 'not 2']);
  t.is(await tried(api, aMap('a', { size: '3' })), 201);
});

test('a Warn binding admits the write and returns a warning', async (t) => {
  const api = await ApiStage.start(t);
  await bind(api, {
    spec: { validations: [{ expression: 'false', message: 'no' }] },
    binding: { validationActions: ['Warn'] },
  });
  const { status, headers } = await api.request('POST', MAPS, aMap('a'));
  t.is(status, 201);
  t.regex(String(headers?.['warning']), /Validation failed for ValidatingAdmissionPolicy 'p' with binding 'p': no/);
});

test('a policy with rules for another API version sees the object converted to that version', async (t) => {
  const api = await ApiStage.start(t);
  const rule = aRule({ apiGroups: ['autoscaling'], resources: ['horizontalpodautoscalers'] });
  const validations = [
    { expression: 'object.spec.targetCPUUtilizationPercentage != 50 && request.requestKind.version == "v2"' },
  ];
  await bind(api, { spec: { matchConstraints: { resourceRules: [rule] }, validations } });
  const scaler = (averageUtilization: number) => ({
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'a' },
    spec: {
      maxReplicas: 2,
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' },
      metrics: [{ type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization } } }],
    },
  });
  const target = '/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers';
  t.like(await tried(api, scaler(50), 'POST', target), [422]);
  t.is(await tried(api, scaler(51), 'POST', target), 201);
});

test('a policy that denies everything can still be deleted, and does not apply to reviews', async (t) => {
  const api = await ApiStage.start(t);
  const everything = aRule({ operations: ['*'], apiGroups: ['*'], apiVersions: ['*'], resources: ['*/*'] });
  await bind(api, {
    spec: { matchConstraints: { resourceRules: [everything] }, validations: [{ expression: 'false' }] },
  });
  t.like(await tried(api, aMap('a')), [422]);
  const review = { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview', metadata: {} };
  t.is(await tried(api, review, 'POST', '/apis/authentication.k8s.io/v1/selfsubjectreviews'), 201);
  await api.ok('DELETE', `${pathOf(KIND)}/p`);
  t.is(await tried(api, aMap('a')), 201);
});

test('a policy can read managedFields', async (t) => {
  const api = await ApiStage.start(t);
  const expression = "object.metadata.managedFields.all(entry, entry.manager != 'kubectl-edit')";
  await bind(api, { spec: { validations: [{ expression, message: 'not by hand' }] } });
  t.is(await tried(api, aMap('a', { tier: 'tin' }), 'POST', `${MAPS}?fieldManager=helm`), 201);
  const edited = await tried(api, aMap('a', { tier: 'gold' }), 'PUT', `${MAPS}/a?fieldManager=kubectl-edit`);
  t.deepEqual(edited, [422, 'Invalid', 'not by hand']);
});

import test from 'ava';
import { ApiStage } from '../../../../harness/stage/api-stage.js';

const POLICIES = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies';
const aPolicy = (expression: string) => ({
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingAdmissionPolicy',
  metadata: { name: 'p' },
  spec: {
    matchConstraints: {
      resourceRules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] }],
    },
    validations: [{ expression }],
  },
});

test('status.observedGeneration follows each generation of a policy', async (t) => {
  const api = await ApiStage.start(t, { controllers: ['validatingadmissionpolicy-status-controller'] });
  await api.ok('POST', POLICIES, aPolicy('true'));
  const status = async () => (await api.ok('GET', `${POLICIES}/p`)).status;
  await api.until(async () => (await status()).observedGeneration === 1);
  t.deepEqual(await status(), { observedGeneration: 1, typeChecking: {} });
  const { metadata } = await api.ok('GET', `${POLICIES}/p`);
  await api.ok('PUT', `${POLICIES}/p`, { ...aPolicy('false'), metadata });
  await api.until(async () => (await status()).observedGeneration === 2);
});

test('the status of a policy lists type-checking warnings for the kinds that its rules match', async (t) => {
  const api = await ApiStage.start(t, { controllers: ['validatingadmissionpolicy-status-controller'] });
  const { spec, ...policy } = aPolicy("object.spec.containers.all(c, c.image == 1) && object.metadata.name != ''");
  const variables = [{ name: 'grace', expression: 'object.spec.terminationGracePeriodSeconds' }];
  const validations = [
    ...spec.validations,
    { expression: 'variables.grace > 5', messageExpression: 'string(object.spec.nam)' },
  ];
  await api.ok('POST', POLICIES, { ...policy, spec: { ...spec, variables, validations } });
  const status = async () => (await api.ok('GET', `${POLICIES}/p`)).status;
  await api.until(async () => (await status()).observedGeneration === 1);
  const { expressionWarnings } = (await status()).typeChecking;
  const told = expressionWarnings.map(({ fieldRef, warning }: any) => [fieldRef, warning.split('\n')[0]]);
  t.deepEqual(told, [
    [
      'spec.validations[0].expression',
      "/v1, Kind=Pod: ERROR: <input>:1:39: found no matching overload for '_==_' applied to '(string, int)'",
    ],
    ['spec.validations[1].messageExpression', "/v1, Kind=Pod: ERROR: <input>:1:19: undefined field 'nam'"],
  ]);
});

import test from 'ava';
import { GatewayStage } from '../../../harness/stage/gateway-fakes.js';

const ACCESS = '/apis/authorization.k8s.io/v1';
const resourceAttributes = { verb: 'delete', resource: 'pods', namespace: 'default' };
const ask = (path: string, review: object) => new GatewayStage().json('POST', path, JSON.stringify(review));

test('access reviews report whether a user may perform an action', async (t) => {
  const anna = await ask(`${ACCESS}/subjectaccessreviews`, { spec: { user: 'anna', resourceAttributes } });
  t.is(anna.status, 201);
  t.true(anna.body.status.allowed);
  const nobody = await ask(`${ACCESS}/subjectaccessreviews`, {
    spec: { user: 'system:anonymous', resourceAttributes },
  });
  t.deepEqual(nobody.body.status, { allowed: false });
  const self = await ask(`${ACCESS}/selfsubjectaccessreviews`, { spec: { resourceAttributes } });
  t.true(self.body.status.allowed);
});

test('a LocalSubjectAccessReview must match its namespace', async (t) => {
  const path = `${ACCESS}/namespaces/default/localsubjectaccessreviews`;
  t.true((await ask(path, { spec: { user: 'anna', resourceAttributes } })).body.status.allowed);
  t.is((await ask(`${ACCESS}/localsubjectaccessreviews`, {})).status, 404);
  const elsewhere = { user: 'anna', resourceAttributes: { ...resourceAttributes, namespace: 'other' } };
  const refused = await ask(path, { spec: elsewhere });
  t.is(refused.status, 422);
  t.regex(refused.body.message, /spec.resourceAttributes.namespace: Invalid value: "other": must match/);
});

test('a SelfSubjectRulesReview lists the permissions in a namespace', async (t) => {
  const path = `${ACCESS}/selfsubjectrulesreviews`;
  const { status } = (await ask(path, { spec: { namespace: 'default' } })).body;
  t.deepEqual(status.resourceRules, [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'] }]);
  t.false(status.incomplete);
  t.is((await ask(path, {})).body.message, 'no namespace on request');
});

test('a TokenReview does not authenticate a token that cannot be verified', async (t) => {
  const path = '/apis/authentication.k8s.io/v1/tokenreviews';
  t.deepEqual((await ask(path, { spec: { token: 'x' } })).body.status, { user: {}, error: 'invalid bearer token' });
  t.is((await ask(path, {})).status, 400);
});

/** Tests the `authorizer` variable of policies and match conditions, which is backed by the request authorizer. */
import test, { type ExecutionContext } from 'ava';
import { AllowAuthenticated, type Authorizer } from '../../../../gateway/access/authorizer.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';
import { aMap, bindPolicy, MAPS } from './bound-policy.js';

/** Only jane may use the verb `approve`. With `isAsync`, the authorizer answers asynchronously. */
async function start(t: ExecutionContext, isAsync: boolean) {
  const asked: string[] = [];
  const others = new AllowAuthenticated();
  const authorizer: Authorizer = {
    authorize: (attributes) => {
      const { user, verb, resource, namespace, name } = attributes;
      if (verb !== 'approve') return others.authorize(attributes);
      asked.push(`${user.name} ${resource} ${namespace}/${name}`);
      const decision = { allowed: user.name === 'jane', reason: '' };
      return isAsync ? new Promise((resolve) => setImmediate(resolve, decision)) : decision;
    },
    rulesFor: (user) => others.rulesFor(user),
  };
  const api = await ApiStage.start(t, { authorizer });
  const as = async (user: string, name: string, data: object = {}) => {
    const answer = await api.request('POST', MAPS, aMap(name, data), { 'impersonate-user': user });
    return answer.status < 300
      ? answer.body.data
      : `${answer.status} ${answer.body.message.replace(/^.*request: /, '')}`;
  };
  return { api, as, asked };
}

const APPROVED = "authorizer.requestResource.check('approve').allowed()";

for (const isAsync of [false, true]) {
  const how = isAsync ? 'later' : 'at once';
  test(`a validating policy checks permissions of the user with an authorizer that answers ${how}`, async (t) => {
    const { api, as, asked } = await start(t, isAsync);
    const validations = [{ expression: 'variables.approved', message: 'not approved' }, { expression: APPROVED }];
    const spec = { variables: [{ name: 'approved', expression: APPROVED }], validations };
    await bindPolicy(api, { kind: 'ValidatingAdmissionPolicy', spec, binding: { validationActions: ['Deny'] } });
    t.deepEqual(await as('jane', 'a', { a: 'b' }), { a: 'b' });
    t.is(await as('joe', 'b'), '422 not approved');
    t.deepEqual(asked, ['jane configmaps default/a', 'joe configmaps default/b'], 'one authorization check per write');
  });

  test(`a mutating policy and its match condition use an authorizer that answers ${how}`, async (t) => {
    const { api, as } = await start(t, isAsync);
    const changed = `Object{data: {'approved': string(${APPROVED}), 'by': request.userInfo.username}}`;
    const spec = {
      matchConditions: [
        { name: 'robots', expression: "authorizer.serviceAccount('a', 'b').path('/x').check('get').allowed()" },
      ],
      mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression: changed } }],
      reinvocationPolicy: 'Never',
    };
    await bindPolicy(api, { kind: 'MutatingAdmissionPolicy', spec });
    t.deepEqual(await as('jane', 'a'), { approved: 'true', by: 'jane' });
    t.deepEqual(await as('joe', 'b'), { approved: 'false', by: 'joe' });
  });
}

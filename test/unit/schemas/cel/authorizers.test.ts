import test from 'ava';
import { compileExpression } from '../../../../schemas/cel/compile-expression.js';
import { type AccessAnswer, type AccessQuestion, Authorizer } from '../../../../schemas/cel/values/authorizer.js';
import { VARIABLES } from '../../../../schemas/kinds/admission/admission-variables.js';
import { celText } from '../../../harness/fixtures/cel-text.js';

/**
 * Evaluates `text` with a fake authorizer that allows only `get` by service accounts and returns an error for nodes.
 */
function asked(text: string) {
  const questions: AccessQuestion[] = [];
  const ask = (question: AccessQuestion): AccessAnswer => {
    questions.push(question);
    if (question.resource === 'nodes') return { allowed: false, reason: '', error: 'away' };
    const allowed = question.verb === 'get' && question.user.name.startsWith('system:serviceaccount:');
    return { allowed, reason: allowed ? 'an account' : '' };
  };
  const about = { group: 'apps', resource: 'deployments', namespace: 'shop', name: 'web' };
  const authorizer = new Authorizer({ name: 'jane', groups: ['dev'] }, ask, about);
  const compiled = compileExpression(text, new Map([['authorizer', VARIABLES.get('authorizer')!]]));
  if ('errors' in compiled) throw new Error(compiled.errors);
  const { cost, ...result } = compiled.expression.evaluate([authorizer], 1_000_000);
  return { cost, questions, result: 'failure' in result ? `error: ${result.failure}` : celText(result.value) };
}

const results: Readonly<Record<string, string>> = {
  "authorizer.group('').resource('pods').check('get').allowed()": 'false',
  "authorizer.serviceAccount('shop', 'ci').group('').resource('pods').check('get').allowed()": 'true',
  "authorizer.serviceAccount('shop', 'ci').path('/healthz').check('get').reason()": '"an account"',
  "authorizer.group('').resource('nodes').check('get').errored()": 'true',
  "authorizer.group('').resource('nodes').check('get').error()": '"away"',
  "authorizer.group('').resource('pods').check('get').error()": '""',
  "authorizer.path(' ')": 'error: path must not be empty',
  "authorizer.group('apps').resource('')": 'error: resource must not be empty',
  "authorizer.serviceAccount('shop', 'No')": 'error: Invalid service account name',
  "authorizer.serviceAccount('a.b', 'ci')": 'error: Invalid service account namespace',
  "authorizer.path('/a') == authorizer.path('/a')": 'error: no such overload',
  "[authorizer.group('')].map(g, g.resource('pods').check('get').allowed())": '[false]',
};

for (const [text, expected] of Object.entries(results)) test(text, (t) => t.is(asked(text).result, expected));

test('an authorization check includes every attribute that the expression set', (t) => {
  const whole =
    "authorizer.group('apps').resource('deployments').subresource('scale').namespace('shop').name('web')" +
    ".fieldSelector('a=b').labelSelector('c').check('list').allowed()";
  t.deepEqual(asked(whole).questions, [
    {
      user: { name: 'jane', groups: ['dev'] },
      verb: 'list',
      group: 'apps',
      version: '*',
      resource: 'deployments',
      subresource: 'scale',
      namespace: 'shop',
      name: 'web',
      fieldSelector: 'a=b',
      labelSelector: 'c',
    },
  ]);
  t.like(asked("authorizer.requestResource.check('approve').allowed()").questions[0], {
    verb: 'approve',
    group: 'apps',
    resource: 'deployments',
    namespace: 'shop',
    name: 'web',
  });
  t.like(asked("authorizer.path('/metrics').check('get').allowed()").questions[0], { path: '/metrics', resource: '' });
});

test('two authorization checks fit in a cost budget of one million, but three do not', (t) => {
  const check = "authorizer.path('/a').check('get').allowed()";
  t.is(asked(check).cost, 350_003, 'the cost of a variable, path(), check() and allowed()');
  t.is(asked(`${check} || ${check}`).result, 'false');
  t.regex(asked(`${check} || ${check} || ${check}`).result, /actual cost limit exceeded/);
  t.is(asked("authorizer.group('').resource('pods').labelSelector('a=b')").cost, 1 + 1 + 1 + 10 + 1 + 100);
});

import test from 'ava';
import { ProcessAuthorizer } from '../../../../admission/permissions/process-authorizer.js';
import type { AccessQuestion } from '../../../../schemas/cel/values/authorizer.js';

const QUESTION: AccessQuestion = {
  user: { name: 'jane', groups: [] },
  verb: 'get',
  group: '',
  version: '*',
  resource: 'pods',
  subresource: undefined,
  namespace: undefined,
  name: undefined,
};
const saying = (reason: string) => ({ authorize: () => ({ allowed: true, reason }) });

test('a process without an API server loads its authorizer on first use, and retries on failure', async (t) => {
  let tries = 0;
  const rights = new ProcessAuthorizer(async () => {
    if (++tries === 1) throw new Error('away');
    return saying('roles');
  });
  t.is(tries, 0);
  await t.throwsAsync(async () => rights.authorize(QUESTION), { message: 'away' });
  t.is((await rights.authorize(QUESTION)).reason, 'roles');
  await rights.authorize(QUESTION);
  t.is(tries, 2);
});

test('in a process with an API server, its authorizer answers synchronously', (t) => {
  const rights = new ProcessAuthorizer(() => Promise.reject(new Error('never')));
  rights.follow(saying('the API'));
  t.deepEqual(rights.authorize(QUESTION), { allowed: true, reason: 'the API' });
});

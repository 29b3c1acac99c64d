import test from 'ava';
import {
  type NodeLogins,
  type RegistryAuth,
  RuntimeError,
} from '../../../../node-agent/containers/container-runtime.js';
import { pullWithAnyAuth } from '../../../../node-agent/pod/pull-attempts.js';
import { authsFor } from '../../../../node-agent/pod/registry-auth.js';
import type { Secret } from '../../../../schemas/meta/object.js';

const IMAGE = 'shop.example/app';
const secretWith = (text: string) => ({ data: { '.dockerconfigjson': btoa(text) } }) as unknown as Secret;
const configFor = (username: string) => JSON.stringify({ auths: { 'shop.example': { username, password: 'x' } } });
const secretsFor = (...users: string[]) => users.map((user) => secretWith(configFor(user)));

/** Only the user `valid` may pull. Any other user's name is the kind of the error. */
async function pullWith(secrets: readonly Secret[], node: Partial<NodeLogins> = {}, isFinal = () => false) {
  const calls: (string | undefined)[] = [];
  const runtime = {
    logins: async () => (calls.push('(logins)'), { configs: [], failures: [], ...node }),
    pullImage: async (_image: string, auth: RegistryAuth | undefined) => {
      calls.push(auth?.username);
      if (auth?.username === 'valid') return {} as never;
      throw new RuntimeError((auth?.username ?? 'unauthorized') as RuntimeError['kind'], `refused ${auth?.username}`);
    },
  };
  const message = await pullWithAnyAuth(runtime, { reference: IMAGE, secrets, silenceMs: undefined, isFinal }).then(
    () => undefined,
    (error: Error) => error.message,
  );
  return { calls, message };
}

test("the next login is tried after any error, and the node's are not read if one of the pod's works", async (t) => {
  const users = ['pull-failed', 'timeout', 'invalid', 'valid'];
  t.deepEqual(await pullWith(secretsFor(...users)), { calls: users, message: undefined });
});

test('no further login is tried if the runtime is unavailable, or the caller needs none', async (t) => {
  t.deepEqual((await pullWith(secretsFor('unavailable', 'valid'))).calls, ['unavailable']);
  t.deepEqual((await pullWith(secretsFor('timeout', 'valid'), {}, () => true)).calls, ['timeout']);
});

test('each login is tried once, and at most 100 of a pod', async (t) => {
  t.deepEqual((await pullWith(secretsFor('a', 'a'), { configs: [configFor('a')] })).calls, ['a', '(logins)']);
  const { calls, message } = await pullWith(secretsFor(...Array.from({ length: 150 }, (_, i) => `u${i}`)));
  t.is(calls.indexOf('(logins)'), 100);
  t.is(
    message,
    "refused u0; next attempt: refused u1; next attempt: refused u2 (only 100 of the pod's 150 logins were tried)",
  );
});

test('a failed helper does not prevent the anonymous attempt, and is named in its error', async (t) => {
  t.deepEqual(await pullWith([], { failures: ['the helper failed'] }), {
    calls: ['(logins)', undefined],
    message: 'refused undefined (the helper failed)',
  });
});

test('a malformed pull secret hides no other, and the error says that it has no login', async (t) => {
  const entries = [null, 5, 'text', { auth: 5 }, { username: {} }];
  const texts = [
    '',
    '{',
    'null',
    '[]',
    '{"auths":null}',
    ...entries.map((entry) => JSON.stringify({ auths: { 'shop.example': entry } })),
  ];
  t.deepEqual((await pullWith([...texts.map(secretWith), ...secretsFor('valid')])).calls, ['valid']);
  t.regex((await pullWith(texts.map(secretWith))).message!, /no image pull secret .* in shop\.example\)$/);
});

test('both logins of an entry are tried if they differ', async (t) => {
  const entry = { auth: btoa('encoded:x'), username: 'plain', password: 'x' };
  const { calls } = await pullWith([secretWith(JSON.stringify({ auths: { 'shop.example': entry } }))]);
  t.deepEqual(calls, ['encoded', 'plain', '(logins)']);
});

test('a login serializes to the text whose hash version 0.1.0 recorded', (t) => {
  const [auth] = authsFor(IMAGE, secretsFor('ann'));
  t.is(JSON.stringify(auth), '{"serverAddress":"shop.example","username":"ann","password":"x"}');
});

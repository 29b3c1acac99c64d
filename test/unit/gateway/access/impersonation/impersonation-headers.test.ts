import { PassThrough } from 'node:stream';
import test from 'ava';
import { authenticated, type User } from '../../../../../gateway/access/user.js';
import type { RequestHeaders } from '../../../../../gateway/api-request.js';
import { withOwnLines } from '../../../../../gateway/http/header-lines.js';
import { ADMIN, GatewayStage, parsed } from '../../../../harness/stage/gateway-fakes.js';

const ANNA = authenticated({ name: 'anna', groups: [] });

async function whoAmI(headers: RequestHeaders, identity: User = ADMIN) {
  const path = '/apis/authentication.k8s.io/v1/selfsubjectreviews';
  const lines = Object.entries(headers).flatMap(([name, value]) => [value!].flat().flatMap((one) => [name, one]));
  const given = withOwnLines(headers, lines);
  const { status, body } = parsed(await new GatewayStage().request('POST', path, '{}', given, identity));
  return status === 201 ? body.status.userInfo : `${status} ${body.message}`;
}

test('an administrator who impersonates a user keeps nothing of the original identity', async (t) => {
  t.deepEqual(await whoAmI({ 'impersonate-user': 'bob' }), { username: 'bob', groups: ['system:authenticated'] });
  const all = {
    'impersonate-user': 'bob',
    'impersonate-group': ['dev', 'ops, too'],
    'impersonate-uid': '7',
    'impersonate-extra-example.com%2fscopes': ['view', 'edit'],
  };
  t.deepEqual(await whoAmI(all), {
    username: 'bob',
    uid: '7',
    groups: ['dev', 'ops, too', 'system:authenticated'],
    extra: { 'example.com/scopes': ['view', 'edit'] },
  });
  const account = 'system:serviceaccount:default:ci';
  const groups = ['system:serviceaccounts', 'system:serviceaccounts:default', 'system:authenticated'];
  t.deepEqual(await whoAmI({ 'impersonate-user': account }), { username: account, groups });
});

test('impersonation without permission is forbidden, including in upgrade requests', async (t) => {
  const reviews = 'selfsubjectreviews';
  const why = (mode: string) =>
    `${reviews}.authentication.k8s.io is forbidden: User "anna" cannot impersonate-on:${mode}:create resource "${reviews}" in API group "authentication.k8s.io" at the cluster scope`;
  t.is(await whoAmI({ 'impersonate-user': 'bob' }, ANNA), `403 ${why('user-info')}`);
  t.is(await whoAmI({ 'impersonate-user': 'system:serviceaccount:default:ci' }, ANNA), `403 ${why('serviceaccount')}`);
  const request = {
    method: 'GET',
    target: '/api/v1/namespaces/default/pods/x/exec?command=sh',
    headers: { upgrade: 'SPDY/3.1', 'impersonate-user': 'bob' },
    body: undefined,
    identity: ANNA,
  };
  const { server } = new GatewayStage().core;
  await t.throwsAsync(server.upgrade(request, new PassThrough(), Buffer.alloc(0)), {
    message: /^pods "x" is forbidden: User "anna" cannot impersonate-on:user-info:get resource "pods\/exec"/,
  });
});

test('impersonating groups, a UID or extras without a user name is a bad request', async (t) => {
  const without = 'without impersonating a user name';
  const cases: readonly (readonly [RequestHeaders, string])[] = [
    [
      { 'impersonate-user': '', 'impersonate-group': ['dev', 'ops'] },
      'UID:"", Groups:[]string{"dev", "ops"}, Extra:map[string][]string(nil)',
    ],
    [{ 'impersonate-uid': '7' }, 'UID:"7", Groups:[]string(nil), Extra:map[string][]string(nil)'],
    [
      { 'impersonate-extra-a%2fb': 'c' },
      'UID:"", Groups:[]string(nil), Extra:map[string][]string{"a/b":[]string{"c"}}',
    ],
  ];
  for (const [headers, shown] of cases)
    t.is(await whoAmI(headers), `400 requested &user.DefaultInfo{Name:"", ${shown}} ${without}`);
  t.is((await whoAmI({ 'impersonate-user': '' })).username, 'admin');
});

import test from 'ava';
import { removeIdentityHeaders, userFromHeaders } from '../../../../gateway/access/request-header-auth.js';

const NAMES = {
  user: ['x-remote-user', 'x-login'],
  uid: ['x-remote-uid'],
  groups: ['x-remote-group', 'x-team'],
  extraPrefixes: ['x-remote-extra-'],
};

test('the first non-empty user header wins, groups and extras are merged, in any case and in UTF-8', (t) => {
  const latin = (text: string) => Buffer.from(text).toString('latin1');
  const lines = [
    'X-Login',
    latin('Zoë'),
    'X-Remote-User',
    '',
    'X-Team',
    'b, c',
    'x-remote-group',
    'a',
    'X-Remote-Group',
    '',
  ];
  const extras = [
    'X-Remote-Extra-Scopes',
    'one',
    'x-remote-extra-scopes',
    'two',
    'X-Remote-Extra-a%2Fb',
    '3',
    'accept',
    '*/*',
  ];
  t.deepEqual(userFromHeaders(NAMES, [...lines, ...extras]), {
    name: 'Zoë',
    uid: undefined,
    groups: ['a', 'b, c'],
    extra: { scopes: ['one', 'two'], 'a/b': ['3'] },
  });
  t.is(userFromHeaders(NAMES, ['x-remote-group', 'a']), undefined);
  t.deepEqual(userFromHeaders(NAMES, ['x-remote-user', 'jane']), { name: 'jane', uid: undefined, groups: [] });
});

test('identity headers are removed from the request', (t) => {
  const headers: Record<string, string> = { 'x-login': 'a', 'x-team': 'b', 'x-remote-extra-c': 'd', accept: '*/*' };
  removeIdentityHeaders(NAMES, headers);
  t.deepEqual(headers, { accept: '*/*' });
});

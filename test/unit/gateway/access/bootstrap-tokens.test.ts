import test from 'ava';
import { BootstrapTokens } from '../../../../gateway/access/bootstrap-tokens.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const TOKEN = 'abcdef.0123456789abcdef';
const NOW_MS = Date.UTC(2026, 5, 1);

const GOOD = {
  'token-id': 'abcdef',
  'token-secret': '0123456789abcdef',
  'usage-bootstrap-authentication': 'true',
  expiration: '2026-06-01T00:00:01Z',
};

async function verify(token: string, data: Readonly<Record<string, string | undefined>>, more: object = {}) {
  const encoded = Object.entries(data).map(([key, text]) => [key, Buffer.from(text ?? '').toString('base64')]);
  const metadata = { name: 'bootstrap-token-abcdef', namespace: 'kube-system' };
  const object = { metadata, type: 'bootstrap.kubernetes.io/token', data: Object.fromEntries(encoded), ...more };
  const entry = { key: 'kube-system/bootstrap-token-abcdef', object };
  const cache = { get: (key: string) => (key === entry.key ? entry : undefined) };
  const others = { verify: (other: string) => (other === 'a.b.c' ? { name: 'other', groups: [] } : undefined) };
  return new BootstrapTokens({ of: async () => cache as never }, new ManualClock(NOW_MS), others).verify(token);
}

test('a bootstrap token authenticates as its own user, with its extra groups', async (t) => {
  const groups = ['system:bootstrappers', 'system:authenticated'];
  t.deepEqual(await verify(TOKEN, GOOD), { name: 'system:bootstrap:abcdef', groups });
  const extra = { 'auth-extra-groups': 'system:bootstrappers:workers' };
  t.true((await verify(TOKEN, { ...GOOD, ...extra }))?.groups.includes('system:bootstrappers:workers'));
  t.is((await verify(TOKEN, { ...GOOD, expiration: '' }))?.name, 'system:bootstrap:abcdef');
  t.is((await verify('a.b.c', GOOD))?.name, 'other');
});

for (const [title, token, data, more] of [
  ['with the wrong secret', 'abcdef.0123456789abcdee', {}, {}],
  ['with an unknown ID', 'abcdeg.0123456789abcdef', {}, {}],
  ['that has expired', TOKEN, { expiration: '2026-06-01T00:00:00Z' }, {}],
  ['with an unparsable expiration', TOKEN, { expiration: 'tomorrow' }, {}],
  ['that is not enabled for authentication', TOKEN, { 'usage-bootstrap-authentication': 'yes' }, {}],
  ['with an extra group outside system:bootstrappers', TOKEN, { 'auth-extra-groups': 'system:masters' }, {}],
  ['whose ID differs from the name of its Secret', TOKEN, { 'token-id': 'abcdeg' }, {}],
  ['in a Secret of another type', TOKEN, {}, { type: 'Opaque' }],
  ['that is being deleted', TOKEN, {}, { metadata: { deletionTimestamp: '2026-06-01T00:00:00Z' } }],
] as const) {
  test(`a token ${title} is rejected`, async (t) => {
    t.is(await verify(token, { ...GOOD, ...data }, more), undefined);
  });
}

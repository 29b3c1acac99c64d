import { generateKeyPairSync } from 'node:crypto';
import test from 'ava';
import { DelegatedTokens } from '../../../../gateway/access/delegated-tokens.js';
import { ServiceAccountTokens } from '../../../../gateway/access/service-account-tokens.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import type { StoredObject } from '../../../../schemas/meta/stored-object.js';

const user = { name: 'developer', groups: ['team'] };
const delegation = { user, boundTo: [{ type: 'leases.coordination.k8s.io', key: 'kube-system/lock', uid: 'first' }] };

function setUp() {
  const state = { nowMs: 0, uid: 'first' };
  const clock = { now: () => state.nowMs, monotonic: () => 0, after: () => ({ cancel() {} }) };
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const tokens = new ServiceAccountTokens(privateKey, clock, new SystemRandom(), () => true);
  const read = async () => ({ object: { metadata: { uid: state.uid } } }) as StoredObject;
  return { state, tokens, verifier: new DelegatedTokens(tokens, { read }) };
}

test('a delegated token is valid until its object is replaced or it expires', async (t) => {
  const { state, tokens, verifier } = setUp();
  const token = tokens.delegate(delegation);
  t.deepEqual(await verifier.verify(token), user);
  state.uid = 'second';
  t.is(await verifier.verify(token), undefined);
  Object.assign(state, { uid: 'first', nowMs: 7 * 3_600_000 });
  t.is(await verifier.verify(token), undefined);
});

test("another cluster's token is invalid, and the two kinds of token are not interchangeable", async (t) => {
  const { tokens, verifier } = setUp();
  t.is(await verifier.verify(setUp().tokens.delegate(delegation)), undefined);
  t.is(await tokens.verify(tokens.delegate(delegation)), undefined);
  t.is(
    await verifier.verify(tokens.issue({ namespace: 'default', serviceAccount: { name: 'a', uid: '1' } }).token),
    undefined,
  );
});

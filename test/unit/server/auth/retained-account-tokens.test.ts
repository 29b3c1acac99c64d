import test from 'ava';
import type { ServiceAccountTokens } from '../../../../gateway/access/service-account-tokens.js';
import type { TokenSubject } from '../../../../gateway/verbs/token-request.js';
import type { ResourceCaches } from '../../../../runtime/views/resource-cache.js';
import { RETAINED_FROM_ANNOTATION } from '../../../../schemas/federation/retained-objects.js';
import { podTokens } from '../../../../server/auth/pod-tokens.js';

test('the pod of a deleted account gets a token of the retained one, never of the deleted identity', async (t) => {
  const accounts = new Map<string, object>();
  const put = (name: string, annotations = {}) =>
    accounts.set(`shop/${name}`, { name, uid: name, object: { metadata: { name, annotations } } });
  const signer = { issue: ({ serviceAccount }: TokenSubject) => ({ token: serviceAccount.name }) };
  const caches = {
    loaded: () => undefined,
    of: async (type: string) => (type === 'nodes' ? new Map([['a', { uid: 'a' }]]) : accounts),
  };
  const tokens = podTokens(signer as unknown as ServiceAccountTokens, caches as unknown as ResourceCaches);
  const request = { namespace: 'shop', serviceAccount: 'till', pod: { name: 'web', uid: '1' }, nodeName: 'a' };
  const issue = () => tokens.issue({ ...request, audiences: [], expirationSeconds: 600 });
  put('till.retained');
  await t.throwsAsync(issue, { message: /not found/ });
  put('till.retained', { [RETAINED_FROM_ANNOTATION]: '{"name":"till"}' });
  t.like(await issue(), { token: 'till.retained' });
  put('till');
  t.like(await issue(), { token: 'till' });
});

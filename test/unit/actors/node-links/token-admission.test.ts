import test from 'ava';
import { nodeUpSubject } from '../../../../bus/subjects.js';
import type { AdmissionPlugin } from '../../../../runtime/writes/admission-plugin.js';
import { StatusError } from '../../../../schemas/errors.js';
import { startLinkStage } from './link-stage.js';

test('a token request for a pod goes through admission as its node, and can be shortened or denied', async (t) => {
  const seen: unknown[] = [];
  const plugIn: AdmissionPlugin = {
    name: 'Tokens',
    handles: ({ subresource }) => subresource === 'token',
    change: ({ object }) => object && { ...object, spec: { ...object['spec'], expirationSeconds: 600 } },
    check({ originator, key, object }) {
      const { audiences, boundObjectRef } = object?.['spec'] ?? {};
      if (audiences.includes('vault')) throw new StatusError(403, 'Forbidden', 'not for the vault');
      if (audiences.includes('cloud')) seen.push([originator.username, key, object?.kind, boundObjectRef.name]);
    },
  };
  const issue = async ({ expirationSeconds = 0 }) => ({ token: `for ${expirationSeconds} s`, expiresAtMs: 2 ** 50 });
  const stage = await startLinkStage({ plugins: [plugIn], tokens: { issue } });
  const sources = ['cloud', 'vault'].map((audience) => ({ serviceAccountToken: { audience, path: audience } }));
  const volumes = [{ name: 'tokens', projected: { sources } }];
  const { name, uid } = (await stage.createPod('web', 'node-a', { volumes })).metadata;
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  const ask = (audience: string) => {
    const asked = { namespace: 'default', serviceAccount: 'default', pod: { name, uid } };
    const message = { ...asked, audiences: [audience], expirationSeconds: 3_600 };
    const whole = { id: audience, address: 'node-link/node-a', method: 'serviceAccountToken', message };
    return stage.bus.ask(nodeUpSubject('node-a'), { ...whole, budgetMs: 5_000, from: 'system' });
  };
  t.like(await ask('cloud'), { token: 'for 600 s' });
  t.deepEqual(seen, [['system:node:node-a', 'default/default', 'TokenRequest', 'web']]);
  await t.throwsAsync(ask('vault'), { message: 'not for the vault' });
  await t.throwsAsync(ask('bank'), { message: /audience "bank" not found in pod spec volume/ });
});

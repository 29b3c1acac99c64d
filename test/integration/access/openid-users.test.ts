/** `--authentication-config`: tokens of an OIDC issuer are accepted as soon as the file lists it. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { signedBy, tokenIssuer } from '../../harness/servers/token-issuer.js';
import { removeTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

test('tokens of a configured OIDC issuer map to a user and groups until the issuer is removed from the file', async (t) => {
  t.timeout(deadlineFor(90_000));
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-openid-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const { url, caPem: certificateAuthority, key } = await tokenIssuer(t);
  const file = path.join(folder, 'authentication.json');
  const write = (jwt: readonly object[]) =>
    writeFileSync(
      file,
      JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthenticationConfiguration', jwt }),
    );
  const claimMappings = { username: { claim: 'sub', prefix: 'sso:' }, groups: { claim: 'groups', prefix: '' } };
  write([{ issuer: { url, certificateAuthority, audiences: ['troupe'] }, claimMappings }]);

  const troupe = await startTroupe(undefined, { flags: ['--authentication-config', file] });
  t.teardown(() => removeTroupe(troupe));
  const exp = Math.floor(Date.now() / 1000) + 600;
  const token = signedBy(key, { iss: url, aud: 'troupe', exp, sub: 'jane', groups: ['dev'] });
  const api = rawApi(troupe.kubeconfig);
  const whoAmI = () =>
    api('POST', '/apis/authentication.k8s.io/v1/selfsubjectreviews', JSON.stringify({ kind: 'SelfSubjectReview' }), {
      anonymous: true,
      headers: { authorization: `Bearer ${token}` },
    });
  const { status, body } = await whoAmI();
  t.is(status, 201);
  t.deepEqual(body.status.userInfo, { username: 'sso:jane', groups: ['dev', 'system:authenticated'] });

  const review = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', spec: { token } };
  const reviewed = await api('POST', '/apis/authentication.k8s.io/v1/tokenreviews', JSON.stringify(review));
  t.is(reviewed.body.status.user?.username, 'sso:jane');

  write([]);
  await until(whoAmI, (answer) => answer.status === 401);
});

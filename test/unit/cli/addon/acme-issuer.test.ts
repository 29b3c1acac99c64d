import test from 'ava';
import { acmeIssuer } from '../../../../cli/commands/addon/acme-issuer.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

const settings = {
  email: 'a@a.example',
  server: 'https://ca.example/dir',
  caBundle: btoa('-----BEGIN CERTIFICATE-----'),
};
const live = acmeIssuer(undefined, settings) as KubeObject;

test("an issuer keeps the settings that are omitted, but not another server's CA", (t) => {
  t.like(acmeIssuer(live, { email: 'b@a.example' }), { spec: { acme: { ...settings, email: 'b@a.example' } } });
  t.like(acmeIssuer(live, { server: 'https://b.example' }), {
    spec: { acme: { email: settings.email, caBundle: undefined } },
  });
});

test("wrong settings, and an issuer that is not the add-on's, are refused", (t) => {
  t.throws(() => acmeIssuer(undefined, { server: settings.server }), { message: /--acme-email/ });
  t.throws(() => acmeIssuer(live, { server: 'staging' }), { message: /--acme-server/ });
  t.throws(() => acmeIssuer(live, { caBundle: '' }), { message: /--acme-ca/ });
  const foreign = { ...live, metadata: { ...live.metadata, labels: {} } };
  t.throws(() => acmeIssuer(foreign, settings), { message: /was not created by the add-on/ });
});

test('the wait replaces the self-check until it is switched off', (t) => {
  const solverOf = (issuer: object) => (issuer as KubeObject)['spec'].acme.solvers[0];
  const waiting = acmeIssuer(live, { wait: '1m' }) as KubeObject;
  t.deepEqual(solverOf(acmeIssuer(waiting, {})), { ...solverOf(live), waitInsteadOfSelfCheck: '1m' });
  t.is(solverOf(acmeIssuer(waiting, { wait: 'off' })).waitInsteadOfSelfCheck, undefined);
  for (const wait of ['soon', '-1m']) t.throws(() => acmeIssuer(live, { wait }), { message: /--acme-wait/ });
});

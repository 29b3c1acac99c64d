import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { Command } from 'commander';
import { DashboardListener } from '../../../../../features/dashboard/listeners/dashboard-listener.js';
import { dashboardPortsOf, listenOnLoopback } from '../../../../../features/dashboard/listeners/loopback-ports.js';
import { loadTeamDashboard } from '../../../../../features/dashboard/listeners/team-dashboard.js';
import { withTeamDashboardFlags } from '../../../../../server/flags/dashboard-flags.js';
import type { ProcessContext } from '../../../../../server/process/process-ports.js';
import { tlsFiles } from '../../../../harness/fixtures/tls-files.js';

test('the last port is tried first, and a requested port is the only one', (t) => {
  t.deepEqual(dashboardPortsOf(undefined, 7000).slice(0, 3), [7000, 6480, 6481]);
  t.deepEqual(dashboardPortsOf(undefined, undefined, 0), [0]);
  t.deepEqual(dashboardPortsOf(0, 7000), [7000, 0]);
  t.deepEqual(dashboardPortsOf(9000, 7000), [9000]);
});

test('a port that is in use is skipped, or reported if there is no other', async (t) => {
  const listen = (...ports: number[]): Promise<number> => {
    const listener = new DashboardListener(
      () => Promise.reject(new Error('loaded without a connection')),
      (error) => t.fail(error.message),
    );
    t.teardown(() => listener.stop());
    return listenOnLoopback(listener, ports);
  };
  const taken = await listen(0);
  t.not(await listen(taken, 0), taken);
  await t.throwsAsync(listen(taken), { message: /dashboard on 127\.0\.0\.1:\d+: the port is in use/ });
});

test('--dashboard-url takes only an https origin', (t) => {
  const parse = (url: string): unknown =>
    withTeamDashboardFlags(new Command().exitOverride().configureOutput({ writeErr: () => undefined }))
      .parse(['--dashboard-url', url], { from: 'user' })
      .opts()['dashboardUrl'];
  t.is(parse('https://Troupe.example.com:443/'), 'https://troupe.example.com');
  for (const url of ['http://example.com', 'example.com']) t.throws(() => parse(url), { message: /an https URL/ });
  for (const url of ['https://example.com/ui', 'https://a@example.com', 'https://example.com?a'])
    t.throws(() => parse(url), { message: /only a host and a port/ });
});

test('incomplete flags of the team dashboard are refused with the cause', async (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-dashboard-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const file = (name: string, content: string): string => {
    writeFileSync(path.join(directory, name), content);
    return path.join(directory, name);
  };
  const tls = await tlsFiles();
  const valid = {
    dashboardUrl: 'https://127.0.0.1',
    dashboardTlsCertFile: file('cert', tls.certificatePem),
    dashboardTlsKeyFile: file('key', tls.keyPem),
  };
  const noIssuer = file('config', 'apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\n');
  const cases = [
    [{ dashboardUrl: undefined }, /require --dashboard-url/],
    [{ dashboardTlsKeyFile: undefined }, /requires --dashboard-tls-cert-file and/],
    [{ dashboardTlsKeyFile: file('other', tls.admin.key) }, /the key does not belong to the certificate/],
    [{ dashboardOidcScopes: 'email' }, /require --dashboard-oidc-client-id/],
    [{ dashboardOidcAuthParams: 'prompt=consent' }, /require --dashboard-oidc-client-id/],
    [{ dashboardOidcClientId: 'ui', dashboardOidcAuthParams: 'consent' }, /must be NAME=VALUE pairs/],
    [{ dashboardOidcClientId: 'ui', dashboardOidcAuthParams: 'a=b&c=d' }, /must be NAME=VALUE pairs/],
    [{ dashboardOidcClientId: 'ui', dashboardOidcAuthParams: 'a=b,a=c' }, /sets a twice/],
    [{ dashboardOidcClientId: 'ui', dashboardOidcAuthParams: 'a=b,scope=c' }, /cannot set scope/],
    [{ dashboardOidcClientId: 'ui' }, /requires --authentication-config/],
    [{ dashboardOidcClientId: 'ui', authenticationConfig: noIssuer }, /client ID ui among its audiences/],
  ] as const;
  t.notThrows(() => loadTeamDashboard(valid, {} as ProcessContext));
  for (const [flags, message] of cases)
    t.throws(() => loadTeamDashboard({ ...valid, ...flags }, {} as ProcessContext), { message });
});

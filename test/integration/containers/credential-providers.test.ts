/** Kubelet image credential providers, run as real executables. The last test uses one for a real pull. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { readCredentialProviders } from '../../../server/node/credential-provider-config.js';
import { CredentialProviders } from '../../../node-agent/containers/credential-providers.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { startTroupe } from '../../harness/cluster/troupe-process.js';

const why = await findSkipReason({ runtime: 'docker' });
const withDocker = why ? test.skip : test;
const apiVersion = 'credentialprovider.kubelet.k8s.io/v1';
const auth = { '*.shop.example': { username: 'node', password: 'open-sesame' } };
const answerOf = (more: object) =>
  JSON.stringify({ apiVersion, kind: 'CredentialProviderResponse', cacheKeyType: 'Registry', auth, ...more });

/**
 * A provider that appends each request to the file in its argument, and responds with the value of an environment
 * variable.
 */
function aProvider(t: ExecutionContext, answer: string, more: object = {}) {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-provider-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const [file, notes] = [path.join(folder, 'config.json'), path.join(folder, 'requests')];
  writeFileSync(path.join(folder, 'cloud'), '#!/bin/sh\ncat >> "$1"\necho "${ANSWER:?no role}"\n', { mode: 0o755 });
  const program = { name: 'cloud', apiVersion, args: [notes], env: [{ name: 'ANSWER', value: answer }] };
  const providers = [{ ...program, matchImages: ['*.shop.example'], defaultCacheDuration: '1h', ...more }];
  writeFileSync(
    file,
    JSON.stringify({ apiVersion: 'kubelet.config.k8s.io/v1', kind: 'CredentialProviderConfig', providers }),
  );
  const requests = () =>
    readFileSync(notes, 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  return { file, folder, requests };
}

function opened({ file, folder }: { file: string; folder: string }) {
  const [clock, warnings] = [new ManualClock(), [] as unknown[]];
  const logger = { ...silentLogger, warn: ({ error }: Record<string, unknown>) => void warnings.push(error) };
  return { clock, warnings, providers: new CredentialProviders(readCredentialProviders(file, folder), clock, logger) };
}

test('a provider is called only for its images, once for pods that start together, and again when its response expires', async (t) => {
  const provider = aProvider(t, answerOf({}));
  const { providers, clock } = opened(provider);
  const logins = { configs: [JSON.stringify({ auths: auth })], failures: [] };
  t.deepEqual(await providers.loginsFor('other.example/app'), { configs: [], failures: [] });
  t.deepEqual(await Promise.all([1, 2].map((tag) => providers.loginsFor(`eu.shop.example/app:${tag}`))), [
    logins,
    logins,
  ]);
  await clock.advance(3_599_000);
  t.deepEqual(await providers.loginsFor('eu.shop.example/db'), logins);
  t.deepEqual(provider.requests(), [{ apiVersion, kind: 'CredentialProviderRequest', image: 'eu.shop.example/app' }]);
  await providers.loginsFor('us.shop.example/db');
  await clock.advance(1_000);
  await providers.loginsFor('eu.shop.example/db');
  t.deepEqual(
    provider
      .requests()
      .map(({ image }) => image)
      .slice(1),
    ['us.shop.example/db', 'eu.shop.example/db'],
  );
});

for (const [said, asked] of [
  [{ cacheKeyType: 'Global' }, 1],
  [{ cacheKeyType: 'Image' }, 3],
  [{ cacheDuration: '0s' }, 4],
] as const)
  test(`a response with ${JSON.stringify(said)} lets ${asked} of four lookups reach the provider`, async (t) => {
    const provider = aProvider(t, answerOf(said));
    const { providers } = opened(provider);
    for (const image of ['eu.shop.example/a', 'eu.shop.example/a', 'eu.shop.example/b', 'us.shop.example/a'])
      await providers.loginsFor(image);
    t.is(provider.requests().length, asked);
  });

test('a failed or invalid provider response gives no credentials, and is logged without the password', async (t) => {
  for (const [answer, said] of [
    ['', /^the provider exited with \d+: .*no role$/],
    ['open-sesame', /^the provider's output is not valid JSON$/],
    [answerOf({ cacheKeyType: 'Pod' }), /^the provider's output is not a CredentialProviderResponse/],
    [answerOf({ apiVersion: 'v0' }), /^the provider's output is not a CredentialProviderResponse/],
  ] as const) {
    const { providers, warnings } = opened(aProvider(t, answer));
    t.deepEqual(await providers.loginsFor('eu.shop.example/app'), {
      configs: [],
      failures: ["the node's credential provider cloud failed"],
    });
    t.regex(warnings.join(), said);
  }
});

test('errors in the configuration file are reported with their location', (t) => {
  for (const [field, value] of Object.entries({
    name: 'absent',
    apiVersion: 'v1',
    defaultCacheDuration: 'soon',
    matchImages: [],
    tokenAttributes: { requireServiceAccount: true },
  })) {
    const { file, folder } = aProvider(t, '', { [field]: value });
    t.throws(() => readCredentialProviders(file, folder), {
      message: new RegExp(`config.json: providers\\[0]\\.${field}: .*$`),
    });
  }
  t.throws(() => readCredentialProviders('config.json'), { message: /must be used together$/ });
});

withDocker(
  `a pod without imagePullSecrets pulls an image with credentials from the node's provider${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const port = await freePort();
    const program = fileURLToPath(new URL('../../harness/servers/image-registry.js', import.meta.url));
    const registry = spawn(process.execPath, [program, String(port), 'node:open-sesame']);
    t.teardown(() => registry.kill());
    await once(registry.stdout, 'data');
    const host = `127.0.0.1:${port}`;
    const answer = answerOf({ auth: { [host]: auth['*.shop.example'] }, cacheKeyType: 'Image' });
    const { file, folder } = aProvider(t, answer, { matchImages: [`${host}/ours`] });
    const flags = ['--image-credential-provider-config', file, '--image-credential-provider-bin-dir', folder];
    const { kubectl: k } = await startTroupe(t, { runtime: 'docker', flags });
    const command = ['/busybox', 'sleep', '1000'];
    await k.apply(...['ours', 'theirs'].map((name) => aPod(name, { image: `${host}/${name}-0`, command })));
    await k.ok('wait pod/ours --for=condition=Ready --timeout=50s');
    const reason = '{.status.containerStatuses[0].state.waiting.reason}';
    await k.ok(`wait pod/theirs --for=jsonpath=${reason}=ImagePullBackOff --timeout=50s`);
    t.regex(
      (await k.get('pod theirs')).status.containerStatuses[0].state.waiting.message,
      /no basic auth|unauthorized/,
    );
  },
);

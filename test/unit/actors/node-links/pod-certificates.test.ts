/** The agent's projections, its node link and the API's rules together. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { nodeUpSubject } from '../../../../bus/subjects.js';
import { performRootTask } from '../../../../node-agent/root-work/root-tasks.js';
import { DiskVolumes } from '../../../../node-agent/volumes/disk-volumes.js';
import type { VolumeSources } from '../../../../node-agent/volumes/pod-volumes.js';
import { decision, HOUR_MS, issuedStatus, makeCa } from '../../../harness/servers/pod-signer.js';
import { startLinkStage } from './link-stage.js';

const REQUESTS = 'podcertificaterequests.certificates.k8s.io';
const BUNDLES = 'clustertrustbundles.certificates.k8s.io';
const signerName = 'example.com/pods';

async function start(t: ExecutionContext, source: object) {
  const stage = await startLinkStage({ nodes: ['node-a', 'node-b'] });
  const client = stage.controlPlane.clientFor('test');
  const containers = [{ name: 'c', image: 'app:1', volumeMounts: [{ name: 'v', mountPath: '/v' }] }];
  const volumes = [{ name: 'v', projected: { sources: [source] } }];
  const pod = await stage.createPod('web', 'node-a', { containers, volumes, automountServiceAccountToken: false });
  let count = 0;
  const ask = (method: string, more: object, node = 'node-a'): Promise<any> => {
    const message = { namespace: 'default', pod: { name: 'web', uid: pod.metadata.uid }, ...more };
    const envelope = { id: `${count++}`, address: `node-link/${node}`, method, message };
    return stage.bus.ask(nodeUpSubject(node), { ...envelope, budgetMs: 5_000, from: 'system' });
  };
  const warnings: string[] = [];
  const used: Partial<VolumeSources> = {
    trustAnchors: async (at) => (await ask('trustAnchors', at)).pem,
    requestCertificate: (at, stub) => ask('podCertificate', { ...at, stub }),
    warn: (reason) => void warnings.push(reason),
  };
  const sources = used as VolumeSources;
  const root = await mkdtemp(join(tmpdir(), 'troupe-certificates-'));
  const agent = { aheadMs: 0 };
  const clock = {
    now: () => stage.clock.now() + agent.aheadMs,
    monotonic: () => 0,
    after: (_ms: number, run: () => void) => (setImmediate(run), { cancel() {} }),
  };
  // A new instance for each call, as after a restart of the agent.
  const allocatable = () => ({ cpuMillis: 1, memoryBytes: 1 });
  const disk = () => new DiskVolumes({ asRoot: performRootTask, root, clock, allocatable });
  t.teardown(async () => {
    await disk().remove(pod.metadata.uid);
    await rm(root, { recursive: true });
    stage.controlPlane.stop();
  });
  const read = async (file: string) => readFile(join((await disk().prepare(pod, sources)).get('v')!, file), 'utf8');
  const requests = async (): Promise<any[]> =>
    (await stage.controlPlane.caches.of(REQUESTS)).list().map(({ object }) => object);
  const decide = async (statusOf: (stub: string, nowMs: number) => object) => {
    const [request] = await requests();
    const status = statusOf(request.spec.stubPKCS10Request, stage.clock.now());
    await client.replace(REQUESTS, { ...request, status }, { target: 'status' });
  };
  const addBundle = (name: string, trustBundle: string, labels = {}) => {
    const metadata = { name: `example.com:pods:${name}`, labels };
    const spec = { signerName, trustBundle };
    return client.create(BUNDLES, { apiVersion: 'certificates.k8s.io/v1', kind: 'ClusterTrustBundle', metadata, spec });
  };
  return { stage, agent, ask, read, requests, decide, addBundle, warnings };
}

const certificateOf = (keyType: string) => ({
  podCertificate: { signerName, keyType, credentialBundlePath: 'bundle.pem', userAnnotations: { 'a.io/b': 'c' } },
});

for (const keyType of ['RSA3072', 'ECDSAP256', 'ECDSAP384', 'ECDSAP521', 'ED25519'])
  test(`a pod waits for its signer, and then gets a key of type ${keyType} with its certificate`, async (t) => {
    const { read, requests, decide } = await start(t, certificateOf(keyType));
    await t.throwsAsync(read('bundle.pem'), { message: /PodCertificateRequest req-\w+ is waiting for its signer/ });
    t.like((await requests())[0].spec, {
      podName: 'web',
      nodeName: 'node-a',
      maxExpirationSeconds: 86_400,
      unverifiedUserAnnotations: { 'a.io/b': 'c' },
    });
    await decide(issuedStatus);
    const bundle = await read('bundle.pem');
    t.regex(bundle, /^-----BEGIN PRIVATE KEY-----/);
    t.true(new X509Certificate(bundle).checkPrivateKey(createPrivateKey(bundle)));
  });

test('a certificate is renewed with a new key when due, and stays while the signer is silent', async (t) => {
  const { agent, read, requests, decide, warnings } = await start(t, certificateOf('ED25519'));
  await t.throwsAsync(read('bundle.pem'));
  await decide(issuedStatus);
  const first = await read('bundle.pem');
  t.is(await read('bundle.pem'), first);
  for (const hours of [1.1, 1.5, 2.5]) {
    agent.aheadMs = hours * HOUR_MS;
    t.is(await read('bundle.pem'), first);
  }
  t.deepEqual(warnings, ['CertificateOverdueForRefresh', 'CertificateExpired']);
  t.is((await requests()).length, 1);
  await decide((stub, nowMs) => issuedStatus(stub, nowMs, 24 * HOUR_MS));
  t.false(createPrivateKey(await read('bundle.pem')).equals(createPrivateKey(first)));
});

test("a denial keeps the pod waiting with the signer's message, and is final", async (t) => {
  const { read, decide } = await start(t, certificateOf('ED25519'));
  await t.throwsAsync(read('bundle.pem'));
  await decide((_, nowMs) => decision('Denied', nowMs, 'not today'));
  await t.throwsAsync(read('bundle.pem'), { message: /was denied: reason="Test" message="not today"/ });
  await t.throwsAsync(decide(issuedStatus), { message: /immutable after PodCertificateRequest is issued, denied/ });
});

test('a certificate for another key, time or lifetime is refused', async (t) => {
  const { read, decide } = await start(t, certificateOf('ED25519'));
  await t.throwsAsync(read('bundle.pem'));
  const refuses = (statusOf: (stub: string, nowMs: number) => object, message: RegExp) =>
    t.throwsAsync(decide(statusOf), { message });
  const certificateChain = makeCa('other').certificatePem;
  await refuses((stub, now) => ({ ...issuedStatus(stub, now), certificateChain }), /not issued to the requested/);
  await refuses((stub, now) => ({ ...issuedStatus(stub, now), certificateChain: 'x' }), /at least one certificate/);
  await refuses((stub, now) => issuedStatus(stub, now - HOUR_MS), /within 5 minutes/);
  await refuses((stub, now) => issuedStatus(stub, now, HOUR_MS / 2), />= 1 hour/);
  await refuses((stub, now) => issuedStatus(stub, now, 25 * HOUR_MS), /<= spec.maxExpirationSeconds/);
});

test('a node gets no certificate for the pod of another node, or for a source that is no podCertificate', async (t) => {
  const { ask, requests } = await start(t, certificateOf('ED25519'));
  await t.throwsAsync(ask('podCertificate', { volume: 'v', source: 0, stub: 'AAAA' }, 'node-b'));
  await t.throwsAsync(ask('podCertificate', { volume: 'v', source: 1, stub: 'AAAA' }), { message: /no podCert/ });
  await t.throwsAsync(ask('podCertificate', { volume: 'v', source: 0, stub: 'AAAA' }), { message: /stubPKCS10/ });
  t.deepEqual(await requests(), []);
});

test('a pod waits for a matching trust bundle, and then gets each selected certificate once', async (t) => {
  const labelSelector = { matchLabels: { live: 'yes' } };
  const { stage, read, addBundle } = await start(t, { clusterTrustBundle: { signerName, labelSelector, path: 'ca' } });
  const [a, b, c] = ['a', 'b', 'c'].map((name) => makeCa(name).certificatePem) as [string, string, string];
  await addBundle('retired', c);
  await t.throwsAsync(read('ca'), { message: /matched zero ClusterTrustBundles/ });
  await stage.until(() => stage.eventsOf('web').some((event) => event.startsWith('FailedMount')));
  await addBundle('one', `A comment\r\n${a.replaceAll('\n', '\r\n')}`, labelSelector.matchLabels);
  t.is(await read('ca'), a);
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running', 300_000);
  await addBundle('two', a + b, labelSelector.matchLabels);
  t.is(await read('ca'), a + b);
});

test('an optional trust bundle that does not exist is an empty file', async (t) => {
  const { read } = await start(t, { clusterTrustBundle: { name: 'none', optional: true, path: 'ca' } });
  t.is(await read('ca'), '');
});

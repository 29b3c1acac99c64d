import test from 'ava';
import { X509Certificate } from 'node:crypto';
import {
  type CertificateAuthority,
  CertificateController,
} from '../../../../../actors/controllers/access/certificate-controller.js';
import { makeCertificate } from '../../../../../gateway/access/certificate.js';
import { ClusterSigner } from '../../../../../gateway/access/cluster-signer.js';
import { aCertificateRequest } from '../../../../harness/fixtures/certificate-request.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const TYPE = 'certificatesigningrequests.certificates.k8s.io';
const CLIENT = 'kubernetes.io/kube-apiserver-client';
const KUBELET = 'kubernetes.io/kube-apiserver-client-kubelet';
const SERVING = 'kubernetes.io/kubelet-serving';
const [MINUTE_MS, HOUR_MS, DAY_MS] = [60_000, 3_600_000, 86_400_000];
const CA_DAYS = 400;

type Options = NonNullable<Parameters<typeof aCertificateRequest>[1]>;
interface Asked extends Options {
  readonly signerName?: string;
  readonly user?: string;
  readonly usages?: readonly string[];
  readonly expirationSeconds?: number;
  readonly username?: string;
}

const aNodeRequest: Asked = { signerName: KUBELET, user: 'system:node:n1', groups: ['system:nodes'], curve: 'P-256' };
const aServingRequest: Asked = { ...aNodeRequest, signerName: SERVING, usages: ['digital signature', 'server auth'] };

async function start(mayBeKubelet: CertificateAuthority['mayBeKubelet'] = async () => false) {
  const stage = new Stage();
  const { clock } = stage;
  const random = { bytes: (count: number) => new Uint8Array(count).fill(7) };
  const dates = { notBeforeMs: clock.now() - HOUR_MS, notAfterMs: clock.now() + CA_DAYS * DAY_MS };
  const ca = makeCertificate({ commonName: 'ca', use: 'ca', serial: random.bytes(16), ...dates });
  const signer = new ClusterSigner(ca, clock, random);
  const controller = new CertificateController({ sign: async (...asked) => signer.sign(...asked), mayBeKubelet });
  await stage.start(controller);
  const put = async (asked: Asked, ...types: string[]) => {
    const { signerName = CLIENT, user = 'jane', usages = ['digital signature', 'client auth'], ...more } = asked;
    const { expirationSeconds, username = 'maker', ...options } = more;
    const spec = { request: aCertificateRequest(user, options), signerName, usages, expirationSeconds, username };
    const now = new Date(clock.now()).toISOString().replace('.000', '');
    const conditions = types.map((type) => ({ type, status: 'True', lastUpdateTime: now }));
    const metadata = { name: 'one', creationTimestamp: now };
    stage.store.put(TYPE, { metadata, spec, status: conditions.length > 0 ? { conditions } : {} });
    await stage.run(controller);
    return stage.get(TYPE, undefined, 'one');
  };
  const after = async (ms: number) => {
    await clock.advance(ms);
    stage.queue.add('one');
    await stage.run(controller);
    return stage.get(TYPE, undefined, 'one');
  };
  return { stage, ca, put, after };
}

const certificateIn = ({ status }: any) =>
  new X509Certificate(Buffer.from(Buffer.from(status.certificate, 'base64').toString()));

test('an approved CSR is signed by the CA, with its subject and only the requested key usage', async (t) => {
  const { ca, put } = await start();
  const certificate = certificateIn(await put({ groups: ['dev', 'ops'], curve: 'P-256' }, 'Approved'));
  t.true(certificate.checkIssued(new X509Certificate(ca.certificatePem)));
  t.true(certificate.verify(new X509Certificate(ca.certificatePem).publicKey));
  t.is(certificate.subject, 'O=dev\nO=ops\nCN=jane');
  t.deepEqual(certificate.keyUsage, ['1.3.6.1.5.5.7.3.2']);
  t.false(certificate.ca);
});

test('if a CSR has two common names, the certificate gets only the one that was authorized', async (t) => {
  const { put } = await start(async ({ name }, right) => name === 'system:node:n1' && right === 'selfnodeclient');
  const asked = { ...aNodeRequest, alias: 'system:node:other', username: 'system:node:n1' };
  t.is(certificateIn(await put(asked)).subject, 'O=system:nodes\nCN=system:node:n1');
});

test('a CSR that is pending, denied, failed or for another signer is not signed', async (t) => {
  const { put } = await start();
  t.is((await put({})).status.certificate, undefined);
  t.is((await put({}, 'Denied')).status.certificate, undefined);
  t.is((await put({}, 'Approved', 'Failed')).status.certificate, undefined);
  t.is((await put({ signerName: 'example.com/mine' }, 'Approved')).status.certificate, undefined);
});

for (const [seconds, lifeMs] of [
  [undefined, 365 * DAY_MS - 5 * MINUTE_MS],
  [3600, HOUR_MS],
  [30 * 86_400, 30 * DAY_MS - 5 * MINUTE_MS],
  [60, 10 * MINUTE_MS],
  [2_000 * 86_400, 365 * DAY_MS - 5 * MINUTE_MS],
] as const) {
  test(`expirationSeconds ${seconds} gives a certificate for ${lifeMs / MINUTE_MS} minutes, backdated by five`, async (t) => {
    const { stage, put } = await start();
    const certificate = certificateIn(await put({ expirationSeconds: seconds! }, 'Approved'));
    t.is(Date.parse(certificate.validFrom), stage.clock.now() - 5 * MINUTE_MS);
    t.is(Date.parse(certificate.validTo), stage.clock.now() + lifeMs);
  });
}

test('a certificate expires no later than the CA', async (t) => {
  const { stage, ca, put } = await start();
  await stage.clock.advance(390 * DAY_MS);
  t.is(certificateIn(await put({}, 'Approved')).validTo, new X509Certificate(ca.certificatePem).validTo);
});

const node = 'system:node:n1';
for (const [title, asked, message] of [
  [
    'administrators',
    { groups: ['system:masters'] },
    `use of ${CLIENT} signer with system:masters group is not allowed`,
  ],
  [
    'a client with the server auth usage',
    { usages: ['server auth'] },
    'invalid usage for client certificate: server auth',
  ],
  [
    'a client without the client auth usage',
    { usages: ['digital signature'] },
    'missing required usage for client certificate: client auth',
  ],
  ['a kubelet without a group', { ...aNodeRequest, groups: [] }, 'subject organization is not system:nodes'],
  [
    'a kubelet with an extra group',
    { ...aNodeRequest, groups: ['system:nodes', 'x'] },
    'subject organization is not system:nodes',
  ],
  [
    'a kubelet without the system:node: prefix',
    { ...aNodeRequest, user: 'n1' },
    'subject common name does not begin with system:node:',
  ],
  ['a kubelet with a DNS name', { ...aNodeRequest, names: [[2, 'n1']] }, 'DNS subjectAltNames are not allowed'],
  [
    'a kubelet client with the server auth usage',
    { ...aNodeRequest, usages: ['digital signature', 'server auth'] },
    'usages did not match [client auth digital signature key encipherment]',
  ],
  ['a server without a subjectAltName', aServingRequest, 'DNS or IP subjectAltName is required'],
  [
    'a server with a URI',
    {
      ...aServingRequest,
      names: [
        [2, node],
        [6, 'a://b'],
      ],
    },
    'URI subjectAltNames are not allowed',
  ],
] as [string, Asked, string][]) {
  test(`an approved CSR for ${title} fails`, async (t) => {
    const { put } = await start();
    const { status } = await put(asked, 'Approved');
    t.is(status.certificate, undefined);
    t.like(status.conditions[1], { type: 'Failed', status: 'True', reason: 'SignerValidationFailure', message });
  });
}

test('a serving certificate has the requested subjectAltNames', async (t) => {
  const { put } = await start();
  const names = [
    [2, 'n1.example'],
    [7, Buffer.from([10, 0, 0, 1])],
  ] as const;
  const certificate = certificateIn(await put({ ...aServingRequest, names }, 'Approved'));
  t.is(certificate.subjectAltName, 'DNS:n1.example, IP Address:10.0.0.1');
  t.deepEqual(certificate.keyUsage, ['1.3.6.1.5.5.7.3.1']);
});

test('only kubelet client CSRs are auto-approved, given the nodeclient or selfnodeclient permission', async (t) => {
  const asked: string[] = [];
  const rights = new Set<string>();
  const { put, after } = await start(async ({ name }, right) => {
    asked.push(`${name} ${right}`);
    return rights.has(right);
  });
  t.deepEqual((await put(aNodeRequest)).status, {});
  t.deepEqual(asked, ['maker nodeclient']);
  rights.add('selfnodeclient');
  t.deepEqual((await after(MINUTE_MS)).status, {});
  const own = await put({ ...aNodeRequest, username: node });
  t.like(own.status.conditions[0], { type: 'Approved', reason: 'AutoApproved' });
  t.truthy(own.status.certificate);
  rights.add('nodeclient');
  t.truthy((await put(aNodeRequest)).status.certificate);
  t.deepEqual((await put({ ...aServingRequest, username: node, names: [[2, 'n1']] })).status, {});
  t.deepEqual((await put({ username: 'jane' })).status, {});
});

for (const [title, types, asked, cacheTtlMs] of [
  ['undecided', [], {}, DAY_MS],
  ['denied', ['Denied'], {}, HOUR_MS],
  ['issued', ['Approved'], {}, HOUR_MS],
  ['issued for ten minutes', ['Approved'], { expirationSeconds: 600 }, 10 * MINUTE_MS],
  ['approved but never signed', ['Approved'], { signerName: 'example.com/mine' }, DAY_MS],
] as [string, string[], Asked, number][]) {
  test(`a CSR that is ${title} is deleted after ${cacheTtlMs / MINUTE_MS} minutes`, async (t) => {
    const { put, after } = await start();
    await put(asked, ...types);
    t.truthy(await after(cacheTtlMs - 1000));
    t.is(await after(1000), undefined);
  });
}

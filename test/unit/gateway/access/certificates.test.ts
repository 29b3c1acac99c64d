import test from 'ava';
import { X509Certificate } from 'node:crypto';
import { Certificates, type ServerNames } from '../../../../gateway/access/certificates.js';
import { isValidAt, validityOf } from '../../../../gateway/access/certificate-lifetime.js';
import { makeCertificate, subjectOf } from '../../../../gateway/access/certificate.js';
import { ServiceAccountTokens } from '../../../../gateway/access/service-account-tokens.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { memoryRecords } from '../../../harness/fixtures/tls-files.js';

const NAMES: ServerNames = {
  dnsNames: ['localhost', 'kubernetes.default.svc'],
  addresses: ['127.0.0.1', '::1', '2001:db8::a:1'],
};
const DAY_MS = 86_400_000;

test('the server certificate covers all names, is signed by the CA, and is backdated by an hour', async (t) => {
  const clock = new ManualClock();
  const { ca, server } = await new Certificates(memoryRecords(), clock, new SystemRandom()).ensure(NAMES);
  const certificate = new X509Certificate(server.certificatePem);
  t.true(certificate.verify(new X509Certificate(ca.certificatePem).publicKey));
  t.true(certificate.checkIssued(new X509Certificate(ca.certificatePem)));
  for (const name of NAMES.dnsNames) t.is(certificate.checkHost(name), name);
  for (const address of NAMES.addresses) t.is(certificate.checkIP(address), address);
  t.is(Date.parse(certificate.validFrom), clock.now() - 3_600_000);
});

test('the admin is a user in system:masters', async (t) => {
  const { admin } = await new Certificates(memoryRecords(), new ManualClock(), new SystemRandom()).ensure(NAMES);
  const subject = subjectOf(new X509Certificate(admin.certificatePem));
  t.deepEqual(subject, { commonName: 'kubernetes-admin', organizations: ['system:masters'] });
});

test('certificates are reused, but reissued for a new server address and before they expire', async (t) => {
  const clock = new ManualClock();
  const store = memoryRecords();
  const ensure = (names: ServerNames) => new Certificates(store, clock, new SystemRandom()).ensure(names);
  const first = await ensure(NAMES);
  t.like(await ensure(NAMES), { ca: first.ca, server: first.server, admin: first.admin });
  const moved = await ensure({ ...NAMES, addresses: [...NAMES.addresses, '10.1.2.3'] });
  t.is(moved.ca.certificatePem, first.ca.certificatePem);
  t.is(moved.admin.certificatePem, first.admin.certificatePem);
  t.not(moved.server.certificatePem, first.server.certificatePem);
  await clock.advance(350 * DAY_MS);
  const late = await ensure(NAMES);
  t.is(late.ca.certificatePem, first.ca.certificatePem);
  t.not(late.admin.certificatePem, first.admin.certificatePem);
});

test('the CA is renewed at half its lifetime with the same key, so old and new certificates verify', async (t) => {
  const clock = new ManualClock();
  const store = memoryRecords();
  const ensure = () => new Certificates(store, clock, new SystemRandom()).ensure(NAMES);
  const first = await ensure();
  await clock.advance(1820 * DAY_MS);
  t.is((await ensure()).ca.certificatePem, first.ca.certificatePem);
  await clock.advance(10 * DAY_MS);
  const later = await ensure();
  const [before, after] = [first.ca, later.ca].map(({ certificatePem }) => new X509Certificate(certificatePem));
  t.is(Date.parse(after!.validTo), clock.now() + 3650 * DAY_MS);
  for (const { certificatePem } of [first.admin, later.admin, later.server]) {
    const leaf = new X509Certificate(certificatePem);
    for (const ca of [before!, after!]) t.true(leaf.checkIssued(ca) && leaf.verify(ca.publicKey));
  }
  await clock.advance(11 * 365 * DAY_MS);
  const { ca } = await ensure();
  t.true(
    new X509Certificate(ca.certificatePem).publicKey.equals(before!.publicKey),
    'the key is also kept after the CA has expired',
  );
});

test('a read-only process uses certificates that are still valid, and fails once they expire', async (t) => {
  const clock = new ManualClock();
  const store = memoryRecords();
  const first = await new Certificates(store, clock, new SystemRandom()).ensure(NAMES);
  const putRecord = () => Promise.reject(new Error('only reads'));
  const ensure = () => new Certificates({ ...store, putRecord }, clock, new SystemRandom()).ensure(NAMES);
  await clock.advance(350 * DAY_MS);
  t.is((await ensure()).admin.certificatePem, first.admin.certificatePem);
  await clock.advance(20 * DAY_MS);
  await t.throwsAsync(ensure, { message: 'only reads' });
});

test('a token is valid only while it is unexpired, unmodified and its bound object exists', async (t) => {
  const clock = new ManualClock();
  let exists = true;
  const tokens = await ServiceAccountTokens.open(memoryRecords(), clock, new SystemRandom(), () => exists);
  const subject = {
    namespace: 'default',
    serviceAccount: { name: 'web', uid: 'u1' },
    pod: { name: 'p', uid: 'u2' },
    expirationSeconds: 600,
  };
  const { token } = tokens.issue(subject);
  const user = await tokens.verify(token);
  t.is(user?.name, 'system:serviceaccount:default:web');
  t.deepEqual(user?.groups, ['system:serviceaccounts', 'system:serviceaccounts:default', 'system:authenticated']);
  const [header, claims, signature] = token.split('.') as [string, string, string];
  const forged = Buffer.from(Buffer.from(claims, 'base64url').toString().replace(':web', ':adm')).toString('base64url');
  t.is(await tokens.verify(`${header}.${forged}.${signature}`), undefined);
  t.is(await tokens.verify('nonsense'), undefined);
  exists = false;
  t.is(await tokens.verify(token), undefined);
  exists = true;
  await clock.advance(661_000);
  t.is(await tokens.verify(token), undefined);
});

test('a ten-year lifetime takes effect immediately, and the CA outlives every certificate', async (t) => {
  const clock = new ManualClock();
  const store = memoryRecords();
  const ensure = (years?: number) => new Certificates(store, clock, new SystemRandom(), years).ensure(NAMES);
  const ends = ({ certificatePem }: { certificatePem: string }) =>
    Math.round((Date.parse(new X509Certificate(certificatePem).validTo) - clock.now()) / DAY_MS);
  const first = await ensure();
  await clock.advance(DAY_MS);
  const { ca, admin, server } = await ensure(10);
  t.deepEqual([ca, admin, server].map(ends), [7_300, 3_650, 3_650]);
  t.true(new X509Certificate(first.admin.certificatePem).verify(new X509Certificate(ca.certificatePem).publicKey));
  await clock.advance(2_400 * DAY_MS);
  t.is((await ensure(10)).admin.certificatePem, admin.certificatePem);
  await clock.advance(100 * DAY_MS);
  const later = await ensure(10);
  t.is(ends(later.admin), 3_650);
  t.true(ends(later.ca) > 3_650);
});

const ensureAt = (store: ReturnType<typeof memoryRecords>, nowMs: number) =>
  new Certificates(store, new ManualClock(nowMs), new SystemRandom()).ensure(NAMES);
const RIGHT_MS = Date.UTC(2026, 0, 1);
const isValid = ({ certificatePem }: { certificatePem: string }) => isValidAt(validityOf(certificatePem), RIGHT_MS);

for (const days of [0.125, 300, 30 * 365, -2, -20 * 365])
  test(`certificates recover from a first or a later start with the clock ${days} days off`, async (t) => {
    for (const isFirst of [true, false]) {
      const store = memoryRecords();
      if (!isFirst) await ensureAt(store, RIGHT_MS);
      const wrong = await ensureAt(store, RIGHT_MS + days * DAY_MS);
      const { ca, server, admin } = await ensureAt(store, RIGHT_MS);
      t.true([ca, server, admin].every(isValid));
      t.is(ca.keyPem, wrong.ca.keyPem);
      t.true(validityOf(admin.certificatePem).notAfterMs <= RIGHT_MS + 366 * DAY_MS);
      if (days > 0) t.true(isValid(wrong.ca), 'copies of the CA certificate stay valid');
      if (days > 0 && !isFirst) t.true(isValid(wrong.admin), 'hosts with the right time can still use it');
    }
  });

test('a CA certificate of an earlier version that is not yet valid is reissued with its key', async (t) => {
  const store = memoryRecords();
  const dates = { notBeforeMs: RIGHT_MS + DAY_MS, notAfterMs: RIGHT_MS + 3651 * DAY_MS, serial: new Uint8Array(16) };
  const early = makeCertificate({ commonName: 'troupe-ca', use: 'ca', ...dates });
  await store.putRecord('certificates/ca', Buffer.from(JSON.stringify(early)));
  const { ca } = await ensureAt(store, RIGHT_MS);
  t.true(isValid(ca));
  t.like(ca, { keyPem: early.keyPem, firstPem: early.certificatePem });
});

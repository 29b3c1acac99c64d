import test from 'ava';
import { reportExpiringCertificates } from '../../../../../features/problems/finder/cluster-certificate-reports.js';
import { makeCertificate } from '../../../../../gateway/access/certificate.js';

const DAY_MS = 86_400_000;
const START_MS = Date.UTC(2027, 0, 1);

const pemFor = (days: number): string =>
  makeCertificate({
    commonName: 'a',
    use: 'ca',
    notBeforeMs: START_MS,
    notAfterMs: START_MS + days * DAY_MS,
    serial: Buffer.from([1]),
  }).certificatePem;

async function causesOn(day: number, caPem: string, mayListNodes = true): Promise<string[]> {
  const read = async () => ({ certificatePem: pemFor(100), caPem });
  const reports = await reportExpiringCertificates(
    read,
    { includes: async () => mayListNodes },
    START_MS + day * DAY_MS,
  );
  return reports.map(({ finding }) => finding.cause);
}

test("the API server's certificate and the CA are a problem for administrators in their last 30 days", async (t) => {
  t.deepEqual(await causesOn(69, pemFor(200)), []);
  t.regex(String(await causesOn(71, pemFor(200))), /^The API server's certificate expires on 2027-04-11\. [^,]*$/);
  t.regex(String(await causesOn(171, pemFor(200))), /expired on 2027-04-11.*The cluster's CA certificate expires on/);
  t.deepEqual(await causesOn(171, pemFor(200), false), []);
});

test('a retired CA may expire', async (t) => {
  t.deepEqual(await causesOn(10, pemFor(200) + pemFor(11)), []);
});

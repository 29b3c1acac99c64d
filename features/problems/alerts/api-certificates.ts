/** Finds the API's certificates for a host, which does not have the one that a gateway serves. */
import type { Clock } from '../../../runtime/process/clock.js';
import { fetchServerCertificate } from '../../../server/process/server-certificate.js';
import type { HostProcess } from '../../feature.js';
import type { ReadApiCertificates } from '../finder/cluster-certificate-reports.js';

/** Problems are searched for every ten seconds, and a certificate changes once in months. */
const FRESH_MS = 60_000;
const HTTPS_PORT = 443;

export function createCertificateReader(api: HostProcess['api'], clock: Clock): ReadApiCertificates {
  let certificatePem: string | undefined;
  let fetchedMs = Number.NEGATIVE_INFINITY;
  return async () => {
    if (clock.monotonic() - fetchedMs >= FRESH_MS) {
      fetchedMs = clock.monotonic();
      // While no gateway answers, the last certificate that was seen still counts.
      certificatePem = (await fetchServedPem(api).catch(() => undefined)) ?? certificatePem;
    }
    return { certificatePem, caPem: api.caPem() };
  };
}

async function fetchServedPem(api: HostProcess['api']): Promise<string | undefined> {
  const { hostname, port } = new URL(await api.url());
  const host = hostname.replace(/^\[|\]$/g, '');
  const seen = await fetchServerCertificate({ host, port: Number(port || HTTPS_PORT) });
  return typeof seen === 'string' ? undefined : seen.toString();
}

/** The ingress proxy's self-signed default certificate, served for hosts that have none. */
import { makeCertificate } from '../../gateway/access/certificate.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';

const DAY_MS = 86_400_000;
/** Some clients reject certificates with a longer validity. */
const DAYS = 825;

/** Returns the certificate and its key as PEM. */
export function createDefaultCertificate(
  node: string,
  { clock, random }: { readonly clock: Clock; readonly random: Random },
): string {
  const nowMs = clock.now();
  const { certificatePem, keyPem } = makeCertificate({
    commonName: 'Troupe edge',
    dnsNames: ['localhost', '*.localhost', node],
    use: 'server',
    notBeforeMs: nowMs - DAY_MS,
    notAfterMs: nowMs + DAYS * DAY_MS,
    serial: random.bytes(16),
  });
  return `${certificatePem}${keyPem}`;
}

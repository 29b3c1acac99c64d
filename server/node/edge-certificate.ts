/** What a client sees whose host has no certificate: one that this machine has signed itself. */
import { makeCertificate } from '../../gateway/access/certificate.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';

const DAY_MS = 86_400_000;
/** Some clients take none that is good for longer. */
const DAYS = 825;

/** PEM, with its key. */
export function edgeCertificate(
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

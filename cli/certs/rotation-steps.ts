/** The three steps of a CA key rotation, and the instructions for the operator between them. Pure. */
import type { CertificateAndKey } from '../../gateway/access/certificate.js';
import { firstPemOf, type KeptAuthority } from '../../gateway/access/kept-authority.js';
import { commandLine } from '../command-line.js';

export type RotationStep = 'begin' | 'switch' | 'finish';

export const dueStep = ({ next, formerPem }: KeptAuthority): RotationStep =>
  next ? 'switch' : formerPem === undefined ? 'begin' : 'finish';

/** Returns the CA record after the next step. */
export function afterStep(kept: KeptAuthority, make: () => CertificateAndKey): KeptAuthority {
  const { certificatePem, keyPem, next } = kept;
  const firstPem = firstPemOf(kept);
  if (next) return { ...next, formerPem: certificatePem, firstPem };
  return { certificatePem, keyPem, firstPem, ...(dueStep(kept) === 'begin' && { next: make() }) };
}

const typed = (step: RotationStep): string => `\`${commandLine('certs', ['rotate-ca', step])}\``;

/** Describes the current phase and the next step. */
export function rotationStatus(kept: KeptAuthority): string {
  return {
    begin: `The API has one authority. ${typed('begin')} adds one with another key.`,
    switch: `The API trusts two authorities. The new one signs for clients, and servers still show the old one.
Copy admin.kubeconfig again, give people new kubeconfigs (\`${commandLine('user', ['add', 'NAME', '--renew'])}\`), and restart pods that read ca.crt only once.
Then ${typed('switch')}: whoever knows only the old one believes no server after that.`,
    finish: `The API trusts two authorities, and the new one signs everything.
${typed('finish')} ends what the old one has signed. Copy admin.kubeconfig once more then: copies still trust the old one.`,
  }[dueStep(kept)];
}

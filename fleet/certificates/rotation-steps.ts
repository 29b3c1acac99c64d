/** The three steps of a CA key rotation, and the instructions for the operator between them. Pure. */
import type { CertificateAndKey } from '../../gateway/access/certificate.js';
import { firstPemOf, type StoredCa } from '../../gateway/access/stored-ca.js';
import { commandLine } from '../../server/process/command-line.js';

export type RotationStep = 'begin' | 'switch' | 'finish';

export const nextRotationStep = ({ next, formerPem }: StoredCa): RotationStep =>
  next ? 'switch' : formerPem === undefined ? 'begin' : 'finish';

/** Returns the CA record after the next step. */
export function applyRotationStep(stored: StoredCa, make: () => CertificateAndKey): StoredCa {
  const { certificatePem, keyPem, next } = stored;
  const firstPem = firstPemOf(stored);
  if (next) return { ...next, formerPem: certificatePem, firstPem };
  return { certificatePem, keyPem, firstPem, ...(nextRotationStep(stored) === 'begin' && { next: make() }) };
}

const commandFor = (step: RotationStep): string => `\`${commandLine('certs', ['rotate-ca', step])}\``;

/** Describes the current phase and the next step. */
export function rotationStatus(stored: StoredCa): string {
  return {
    begin: `The API has one CA. Run ${commandFor('begin')} to add a second CA with a new key.`,
    switch: `The API trusts two CAs. The new CA signs client certificates; server certificates are still signed by the old one.\nCopy admin.kubeconfig again, issue new kubeconfigs to users (\`${commandLine('user', ['add', 'NAME', '--renew'])}\`), and restart pods that read ca.crt only once.\nThen run ${commandFor('switch')}. After that, clients that trust only the old CA cannot connect.`,
    finish: `The API trusts two CAs, and the new CA signs all certificates.\nRun ${commandFor('finish')} to invalidate certificates signed by the old CA. Then copy admin.kubeconfig again: existing copies still trust the old CA.`,
  }[nextRotationStep(stored)];
}

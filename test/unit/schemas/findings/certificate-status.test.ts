import { X509Certificate } from 'node:crypto';
import test from 'ava';
import { formatCells, getCertificateStatus, needsAttention } from '../../../../schemas/findings/certificate-status.js';
import { makeCertificate } from '../../../../gateway/access/certificate.js';

const dayMs = 86_400_000;
const endMs = Date.UTC(2027, 5, 1);
const request = {
  commonName: 'a',
  use: 'server',
  serial: new Uint8Array(16),
  notBeforeMs: 0,
  notAfterMs: endMs,
} as const;
const seen = new X509Certificate(makeCertificate(request).certificatePem);
const about = { what: 'API server', where: 'https://m1:6443', renewedBy: 'itself' };

test('a certificate needs attention if its renewal is overdue or it cannot be retrieved', (t) => {
  const at = (days: number) => getCertificateStatus({ ...about, seen }, endMs - days * dayMs);
  t.false(needsAttention(at(30)));
  t.true(needsAttention(at(29)));
  t.deepEqual(formatCells(at(40)), ['API server', 'https://m1:6443', '2027-06-01', '40d', 'itself']);
  t.is(formatCells(at(-3))[3], 'expired 3d ago');
  const silent = getCertificateStatus({ ...about, seen: 'no answer in 5 s' }, endMs);
  t.true(needsAttention(silent));
  t.is(formatCells(silent)[3], 'no answer in 5 s');
});

test('a certificate that is not yet valid is reported with its start', (t) => {
  const early = new X509Certificate(makeCertificate({ ...request, notBeforeMs: Date.UTC(2026, 5, 1) }).certificatePem);
  const line = getCertificateStatus({ ...about, seen: early }, Date.UTC(2026, 4, 1));
  t.true(needsAttention(line));
  t.is(formatCells(line)[3], 'not yet valid (starts 2026-06-01T00:00:00Z)');
});

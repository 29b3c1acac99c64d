/** Finds the certificates that cert-manager does not issue or renew. Pure. */
import {
  conditionIn,
  explainChallenge,
  explainFailedAttempt,
  explainRequest,
  STALL_ADVICE,
} from '../../../schemas/domains/issuance.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { byCondition } from './cluster-findings.js';
import { type Finding, MINUTE, sentence, sinceOf, timeOr } from './finding.js';

/** An ACME order usually takes less than a minute, and one with DNS-01 a few. */
const ISSUANCE_MS = 5 * MINUTE;
const CHECK_CAUSES = `See the problems of the Challenge and the issuer. ${STALL_ADVICE}`;

export function findInCertificate(certificate: KubeObject): Finding[] {
  const { lastFailureTime, notAfter, renewalTime } = (certificate['status'] ?? {}) as Partial<Record<string, string>>;
  const [ready, issuing] = [conditionIn(certificate, 'Ready'), conditionIn(certificate, 'Issuing')];
  const isValid = ready?.status === 'True';
  const reason = isValid ? 'CertificateRenewalFailed' : 'CertificateNotIssued';
  const state = isValid
    ? `The certificate is not renewed, and expires at ${notAfter}.`
    : 'The certificate is not issued.';
  const failure = explainFailedAttempt(certificate);
  if (failure)
    return [{ ...failure, reason, sinceMs: timeOr(certificate, lastFailureTime), cause: `${state} ${failure.cause}` }];
  // A failing self-check, or a cert-manager that is down, never counts as a failed attempt.
  const slow = { reason, graceMs: ISSUANCE_MS, advice: CHECK_CAUSES } as const;
  if (ready?.reason === 'Expired') {
    const cause = `The certificate expired at ${notAfter}.`;
    return [{ reason, sinceMs: timeOr(certificate, notAfter), cause, advice: CHECK_CAUSES }];
  }
  if (!isValid)
    return [{ ...slow, sinceMs: sinceOf(certificate, ready), cause: `${state} ${sentence(ready?.message)}`.trim() }];
  const due = issuing?.status === 'True' ? issuing.lastTransitionTime : renewalTime;
  return due ? [{ ...slow, sinceMs: timeOr(certificate, due), cause: state }] : [];
}

export function findInCertificateRequest(request: KubeObject): Finding[] {
  const obstacle = explainRequest(request);
  return obstacle ? [{ ...obstacle, reason: 'IssuerNotReady', sinceMs: timeOr(request), graceMs: MINUTE }] : [];
}

export function findInChallenge(challenge: KubeObject): Finding[] {
  const obstacle = explainChallenge(challenge);
  if (!obstacle) return [];
  const usualMs = challenge['spec'].type === 'HTTP-01' ? MINUTE : ISSUANCE_MS;
  const graceMs = ['invalid', 'errored', 'expired'].includes(challenge['status'].state) ? 0 : usualMs;
  return [{ ...obstacle, reason: 'ChallengeFailing', sinceMs: timeOr(challenge), graceMs }];
}

export const findInIssuer = byCondition(
  'Ready',
  'False',
  'IssuerNotReady',
  'It issues no certificates',
  "Check the issuer's settings, and that cert-manager can reach its server.",
  MINUTE,
);

/** Explains from cert-manager's objects why a certificate is not issued. Pure. */
import { backOffMs } from '../back-off.js';
import { conditionOf } from '../meta/conditions.js';
import { type Condition, controllerOf, type KubeObject } from '../meta/object.js';
import { formatTime, parseTime } from '../meta/time.js';
import { messageInAdvice, nameInAdvice } from '../text/advice-text.js';

/** The annotation with which an Ingress requests its certificates. */
export const CLUSTER_ISSUER = 'cert-manager.io/cluster-issuer';
/** The TLS Secret of a stack's domain. */
export const domainSecretName = (host: string): string => `tls.${host}`;
/** The ClusterIssuer that `troupe addon enable cert-manager` creates, and that stacks use by default. */
export const DEFAULT_ISSUER = 'acme';
export const ENABLE_ADVICE = 'An administrator can run `troupe addon enable cert-manager --acme-email ADDRESS`.';

export const STALL_ADVICE = 'Check in its log that cert-manager runs and can reach the CA.';

/** Less than a deployment waits for a certificate. */
const STALL_MS = 45_000;
/** cert-manager's default back-off. Its objects do not record the next attempt. */
const RETRY_MS = { first: 3_600_000, max: 32 * 3_600_000 };
const DNS_ERROR = /acme:error:dns|DNS problem|: lookup |while resolving|not resolve/;
const SELF_CHECK = 'Waiting for HTTP-01 challenge propagation';

/** Both texts are whole sentences. */
export interface Obstacle {
  readonly cause: string;
  readonly advice: string;
}

export const conditionIn = ({ status }: KubeObject, type: string): Condition | undefined =>
  conditionOf<Condition>(status?.conditions, type);

const detailOf = (message = 'no reason is given'): string => messageInAdvice(message).trim().replace(/[.:]$/, '');

/** For a Certificate whose last attempt has failed, also while the next one runs. */
export function explainFailedAttempt(certificate: KubeObject): Obstacle | undefined {
  const { metadata, status } = certificate;
  if (!status?.lastFailureTime) return undefined;
  const issuing = conditionIn(certificate, 'Issuing');
  const failed = `An attempt failed at ${status.lastFailureTime}`;
  if (issuing?.status === 'True') return { cause: `${failed}.`, advice: 'The next attempt is running.' };
  const delayMs = backOffMs((status.failedIssuanceAttempts || 1) - 1, RETRY_MS.first, RETRY_MS.max);
  // An Ingress gets its Certificate again, and the Secret stays.
  const verb = controllerOf(certificate)?.kind === 'Ingress' ? 'kubectl delete certificate' : 'cmctl renew';
  const next = `The next attempt is due at ${formatTime(parseTime(status.lastFailureTime) + delayMs)}`;
  return {
    cause: `${failed}: ${detailOf(issuing?.message)}.`,
    advice: `${next}; \`${verb} ${metadata.name} -n ${metadata.namespace}\` starts it now.`,
  };
}

/** For a Certificate whose issuance is overdue. If the CA or cert-manager is down, no object records an error. */
export function explainStall(certificate: KubeObject, nowMs: number): Obstacle | undefined {
  const issuing = conditionIn(certificate, 'Issuing');
  const due: string | undefined =
    issuing?.status === 'True' ? issuing.lastTransitionTime : certificate['status']?.renewalTime;
  if (due === undefined || nowMs - parseTime(due) < STALL_MS) return undefined;
  return { cause: `A new one has been due since ${due}.`, advice: STALL_ADVICE };
}

/** For a CertificateRequest that waits for its issuer. */
export function explainRequest(request: KubeObject): Obstacle | undefined {
  const { reason, message = '' } = conditionIn(request, 'Ready') ?? {};
  if (reason !== 'Pending' || !message.startsWith('Referenced ')) return undefined;
  const { name, kind = 'Issuer' } = request['spec'].issuerRef;
  return {
    cause: `The ${nameInAdvice(`${kind} ${name}`)} ${message.includes('not found') ? 'does not exist' : 'is not ready'}.`,
    advice: kind === 'ClusterIssuer' && name === DEFAULT_ISSUER ? ENABLE_ADVICE : 'Create or correct the issuer.',
  };
}

function adviceForHttp(reason: string, domain: string): string {
  const record = `Point the DNS record of ${nameInAdvice(domain)} at the cluster's public address`;
  if (DNS_ERROR.test(reason)) return `The name does not resolve. ${record}.`;
  if (!reason.startsWith(SELF_CHECK)) return `${record}, and open port 80 to the internet.`;
  if (!reason.includes('failed to perform self check'))
    return `Another server answers, or the solver's pod does not run. ${record}.`;
  return `cert-manager's self-check cannot connect. ${record}, and open port 80. If that address is on another interface than the node's, set --node-external-ip. Behind a router without hairpin NAT, an administrator can skip the check with \`troupe addon enable cert-manager --acme-wait 1m\`.`;
}

/** For a Challenge that has failed, or has not passed cert-manager's self-check. The latter is normal at first. */
export function explainChallenge({ spec, status }: KubeObject): Obstacle | undefined {
  const { reason = '', state } = (status ?? {}) as { reason?: string; state?: string };
  if (!reason || state === 'valid') return undefined;
  const advice =
    spec.type === 'HTTP-01' ? adviceForHttp(reason, spec.dnsName) : "Check the issuer's DNS provider and the zone.";
  return {
    cause: `The ACME challenge for ${nameInAdvice(spec.dnsName)} fails: ${detailOf(reason)}.`,
    advice: reason.startsWith('Waiting for') ? `${advice} The check is repeated every 10 seconds.` : advice,
  };
}

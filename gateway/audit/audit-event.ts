/** Formats audit events (audit.k8s.io/v1) as Kubernetes does, one line of JSON each. */
import type { AuditLevel, AuditStage } from '../../schemas/audit/audit-policy.js';
import type { StatusDetails } from '../../schemas/errors.js';
import { formatMicroTime } from '../../schemas/meta/time.js';
import type { User } from '../access/user.js';
import type { AuditAttributes } from './find-audit-rule.js';

export interface ResponseStatus {
  readonly status?: string | undefined;
  readonly message?: string | undefined;
  readonly reason?: string | undefined;
  readonly details?: StatusDetails | undefined;
  readonly code: number;
}

/** The identifying metadata of the object in a request's body. */
export interface SentIdentity {
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly uid?: string | undefined;
  readonly resourceVersion?: string | undefined;
}

export interface AuditEvent {
  readonly level: AuditLevel;
  readonly auditId: string;
  readonly stage: AuditStage;
  readonly target: string;
  readonly attributes: AuditAttributes;
  readonly user: User | undefined;
  readonly impersonated: User | undefined;
  /** The constrained impersonation verb. Absent for legacy impersonation. */
  readonly constraint?: string | undefined;
  readonly sourceIps: readonly string[];
  readonly userAgent: string | undefined;
  readonly identity: SentIdentity;
  readonly status: ResponseStatus | undefined;
  /** Single-line JSON. */
  readonly requestObject: string | undefined;
  readonly responseObject: string | undefined;
  readonly receivedMs: number;
  readonly stageMs: number;
  readonly annotations: Readonly<Record<string, string>>;
}

const USER_AGENT_MAX = 1024;

const userInfo = ({ name, uid, groups, extra }: User) => ({
  username: name,
  uid: uid || undefined,
  groups: groups.length > 0 ? groups : undefined,
  extra,
});

/** Omits empty fields, as Go's `omitempty` does. */
function objectRef({ path, ...attributes }: AuditAttributes, sent: SentIdentity): object | undefined {
  if (path !== undefined) return undefined;
  const { group, version, resource, subresource, namespace, name } = attributes;
  return {
    resource: resource || undefined,
    namespace: namespace || sent.namespace || undefined,
    name: name || sent.name || undefined,
    uid: sent.uid || undefined,
    apiGroup: group || undefined,
    apiVersion: version || undefined,
    resourceVersion: sent.resourceVersion || undefined,
    subresource: subresource || undefined,
  };
}

const truncate = (text: string): string =>
  text.length > USER_AGENT_MAX ? `${text.slice(0, USER_AGENT_MAX)}...TRUNCATED` : text;

/** The result ends with a newline. */
export function auditLine(event: AuditEvent): string {
  const { user, impersonated, constraint, userAgent, sourceIps, status, annotations } = event;
  const before = JSON.stringify({
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: event.level,
    auditID: event.auditId,
    stage: event.stage,
    requestURI: event.target,
    verb: event.attributes.verb,
    user: user ? userInfo(user) : {},
    impersonatedUser: impersonated && userInfo(impersonated),
    authenticationMetadata: constraint ? { impersonationConstraint: constraint } : undefined,
    sourceIPs: sourceIps.length > 0 ? sourceIps : undefined,
    userAgent: userAgent ? truncate(userAgent) : undefined,
    objectRef: objectRef(event.attributes, event.identity),
    responseStatus: status && { metadata: {}, ...status },
  });
  const after = JSON.stringify({
    requestReceivedTimestamp: formatMicroTime(event.receivedMs),
    stageTimestamp: formatMicroTime(event.stageMs),
    annotations: Object.keys(annotations).length > 0 ? annotations : undefined,
  });
  const request = event.requestObject ? `"requestObject":${event.requestObject},` : '';
  const response = event.responseObject ? `"responseObject":${event.responseObject},` : '';
  return `${before.slice(0, -1)},${request}${response}${after.slice(1)}\n`;
}

/** Builds an event that reports lost events. It goes into the audit log itself, where readers will notice it. */
export function lossEvent(lost: number, auditId: string, nowMs: number): string {
  const time = formatMicroTime(nowMs);
  const event = {
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'Metadata',
    auditID: auditId,
    stage: 'Panic',
    requestURI: '',
    verb: '',
    user: {},
    requestReceivedTimestamp: time,
    stageTimestamp: time,
    annotations: { 'audit.troupe.dev/lost-events': String(lost) },
  };
  return `${JSON.stringify(event)}\n`;
}

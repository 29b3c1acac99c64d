/** Collects the audit data of one request and writes an event at each stage that the policy selects. */
import type { Clock } from '../../runtime/process/clock.js';
import {
  type AuditLevel,
  auditLevels,
  type AuditPolicy,
  type AuditRule,
  type AuditStage,
} from '../../schemas/audit/audit-policy.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import type { AccessDecision } from '../access/authorizer.js';
import { ANONYMOUS, authenticated, type User } from '../access/user.js';
import { type ApiRequest, type BodyResponse, headerOf } from '../api-request.js';
import { auditLine, type ResponseStatus, type SentIdentity } from './audit-event.js';
import { loggedResponse, loggedObject, loggedText, statusOf } from './logged-object.js';
import type { RequestAudit } from './request-audit.js';
import { type AuditAttributes, findAuditRule } from './find-audit-rule.js';
import { sourceIps } from './source-ips.js';

/** An audit backend. */
export interface AuditSink {
  /** Resolves when the line is written or lost. Never rejects: a failing audit log must not take the cluster down. */
  write(line: string): Promise<void>;
}

export interface AuditDependencies {
  readonly policy: AuditPolicy;
  readonly sink: AuditSink;
  readonly clock: Clock;
}

/** Long-running subresources. Only these and watches have a ResponseStarted stage. */
const LONG_SUBRESOURCES: readonly (string | undefined)[] = ['attach', 'exec', 'proxy', 'log', 'portforward'];

const textIn = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

export class AuditedRequest implements RequestAudit {
  readonly #receivedMs: number;
  readonly #annotations: Record<string, string> = {};
  /** Undefined until the user is known, and if the policy does not log the request. */
  #rule: AuditRule | undefined;
  #isRuleSelected = false;
  #user: User | undefined;
  #impersonated: User | undefined;
  #constraint: string | undefined;
  #identity: SentIdentity = {};
  #requestObject: string | undefined;
  #status: ResponseStatus | undefined;
  #responseObject: string | undefined;

  constructor(
    private readonly deps: AuditDependencies,
    private readonly request: ApiRequest,
    private readonly remote: string,
    readonly id: string,
    private readonly attributes: AuditAttributes,
  ) {
    this.#receivedMs = deps.clock.now();
  }

  async recordUser(user: User): Promise<void> {
    this.#selectRule(user);
    const staleMs = this.deps.clock.now() - (user.staleAfterMs ?? Number.POSITIVE_INFINITY);
    if (staleMs > 0)
      this.annotate(
        'authentication.k8s.io/stale-token',
        `subject: ${user.name}, seconds after warning threshold: ${Math.floor(staleMs / 1000)}`,
      );
    await this.#write('RequestReceived');
  }

  impersonated(user: User, constraint?: string): void {
    this.#impersonated = user;
    this.#constraint = constraint;
  }

  recordDecision({ allowed, reason }: AccessDecision): void {
    this.annotate('authorization.k8s.io/decision', allowed ? 'allow' : 'forbid');
    this.annotate('authorization.k8s.io/reason', reason);
    const { method, body } = this.request;
    if (allowed && method === 'PATCH' && body && this.#isAtLeast('Request'))
      this.#requestObject = loggedText(body, this.#rule!.omitManagedFields);
  }

  recordRequestObject(object: unknown): void {
    if (!this.#rule || !isJsonObject(object)) return;
    const { metadata } = object;
    if (isJsonObject(metadata)) {
      const { namespace, name, uid, resourceVersion } = metadata;
      this.#identity = {
        namespace: textIn(namespace),
        name: textIn(name),
        uid: textIn(uid),
        resourceVersion: textIn(resourceVersion),
      };
    }
    if (this.#isAtLeast('Request')) this.#requestObject = loggedObject(object, this.#rule.omitManagedFields);
  }

  readonly annotate = (key: string, value: string, level?: 'Request'): void => {
    if (level === undefined || this.#isAtLeast(level)) this.#annotations[key] ??= value;
  };

  recordUpgrade(): void {
    void this.started({ code: 101 });
  }

  /** Records the start of the response. Only long-running requests get an event for it. */
  async started(status: ResponseStatus): Promise<void> {
    if (this.#status) return;
    this.#status = status;
    const { verb, subresource } = this.attributes;
    if (verb === 'watch' || LONG_SUBRESOURCES.includes(subresource)) await this.#write('ResponseStarted');
  }

  /** Records a complete response. Resolves when its event is written. */
  async responded(response: BodyResponse): Promise<void> {
    if (!this.#isRuleSelected && response.status === 401) return this.#authenticationFailed(response);
    await this.#resolveUserLazily();
    if (!this.#rule) return;
    await this.started(statusOf(response));
    if (this.attributes.path === undefined && this.#isAtLeast('RequestResponse'))
      this.#responseObject = loggedResponse(response, this.#rule.omitManagedFields);
    await this.completed();
  }

  /** Records the end of the response. */
  completed(): Promise<void> {
    return this.#write('ResponseComplete');
  }

  /** A failed authentication has no user and produces a single event. */
  #authenticationFailed(response: BodyResponse): Promise<void> {
    this.#selectRule(undefined);
    this.#status = statusOf(response);
    return this.#write('ResponseStarted');
  }

  /** Determines the user of health and version requests, which skip authentication. */
  async #resolveUserLazily(): Promise<void> {
    if (this.#isRuleSelected) return;
    const { identity } = this.request;
    await this.recordUser(identity?.name ? authenticated(identity) : ANONYMOUS);
  }

  #selectRule(user: User | undefined): void {
    this.#isRuleSelected = true;
    this.#user = user;
    const rule = findAuditRule(this.deps.policy, user, this.attributes);
    this.#rule = rule?.level === 'None' ? undefined : rule;
  }

  #isAtLeast(level: AuditLevel): boolean {
    return this.#rule !== undefined && auditLevels.indexOf(this.#rule.level) >= auditLevels.indexOf(level);
  }

  async #write(stage: AuditStage): Promise<void> {
    const rule = this.#rule;
    if (!rule || rule.omitStages.includes(stage)) return;
    const line = auditLine({
      level: rule.level,
      auditId: this.id,
      stage,
      target: this.request.target,
      attributes: this.attributes,
      user: this.#user,
      impersonated: this.#impersonated,
      constraint: this.#constraint,
      sourceIps: sourceIps(this.request, this.remote),
      userAgent: headerOf(this.request, 'user-agent'),
      identity: this.#identity,
      status: this.#status,
      requestObject: this.#requestObject,
      responseObject: this.#responseObject,
      receivedMs: this.#receivedMs,
      stageMs: stage === 'RequestReceived' ? this.#receivedMs : this.deps.clock.now(),
      annotations: this.#annotations,
    });
    await this.deps.sink.write(line);
  }
}

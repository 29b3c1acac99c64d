/**
 * Audits one write by a control-plane component. Retries after conflicts count as one request, and a write that finds
 * nothing to change is not logged.
 */
import type { Originator } from '../../runtime/writes/resource-client.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Written } from '../../schemas/messages/resource.js';
import type { User } from '../access/user.js';
import { auditIdOf } from '../http/audit-id.js';
import { bytesResponse, errorResponse } from '../respond.js';
import { AuditedRequest, type AuditDependencies } from './audited-request.js';
import { internalWriteAttributes, internalRequest, type InternalWrite } from './internal-request.js';
import { findAuditRule } from './find-audit-rule.js';

const userOf = ({ username: name, groups }: Originator): User => ({ name, groups });

export class AuditedWrite {
  #request: AuditedRequest | undefined;

  private constructor(
    private readonly deps: AuditDependencies,
    private readonly originator: Originator,
    private readonly write: InternalWrite,
    private readonly definition: KindDefinition,
  ) {}

  /** Returns undefined if the policy does not log the write. */
  static createIfAudited(
    deps: AuditDependencies,
    originator: Originator,
    write: InternalWrite,
    definition: KindDefinition,
  ): AuditedWrite | undefined {
    const { level = 'None' } =
      findAuditRule(deps.policy, userOf(originator), internalWriteAttributes(write, definition)) ?? {};
    return level === 'None' ? undefined : new AuditedWrite(deps, originator, write, definition);
  }

  /** Called before each attempt. */
  recordAttempt(body: unknown): void {
    this.#request ??= this.#beginAudit(body);
    if (this.write.verb !== 'patch') this.#request.recordRequestObject(body);
  }

  readonly annotate: AuditedRequest['annotate'] = (...annotation) => this.#request?.annotate(...annotation);

  /** Settles like `writing`, after the outcome has been logged. */
  async logOutcome<W extends Written | undefined>(writing: Promise<W>): Promise<W> {
    const written = await writing.catch(async (error: unknown) => {
      await this.#request?.responded(errorResponse(error));
      throw error;
    });
    const isNew = this.write.verb === 'create' || written?.result === 'created';
    // If an attempt was sent but there is no result, it hit a conflict and the retry found nothing to change.
    await this.#request?.responded(
      written ? bytesResponse(isNew ? 201 : 200, written.stored.bytes) : bytesResponse(409, []),
    );
    return written;
  }

  #beginAudit(body: unknown): AuditedRequest {
    const { deps, originator, write, definition } = this;
    const sent = internalRequest(write, definition, body, originator.fieldManager);
    const request = new AuditedRequest(deps, sent, '', auditIdOf({}), internalWriteAttributes(write, definition));
    // Lines are written in order, so waiting for the final event covers this one too.
    void request.recordUser(userOf(originator));
    request.recordDecision({ allowed: true, reason: '' });
    return request;
  }
}

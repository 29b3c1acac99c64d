/** One write of the cluster's own parts on its way into the audit log. Its tries after conflicts are one request there, and one that finds nothing to change is none. */
import type { Originator } from '../../runtime/admission/resource-client.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Written } from '../../schemas/messages/resource.js';
import type { User } from '../access/user.js';
import { auditIdOf } from '../http/audit-id.js';
import { bytesResponse, errorResponse } from '../respond.js';
import { AuditedRequest, type AuditParts } from './audited-request.js';
import { askedByOwn, ownRequest, type OwnWrite } from './own-request.js';
import { ruleFor } from './rule-for.js';

const userOf = ({ username: name, groups }: Originator): User => ({ name, groups });

export class AuditedWrite {
  #request: AuditedRequest | undefined;

  private constructor(
    private readonly parts: AuditParts,
    private readonly originator: Originator,
    private readonly write: OwnWrite,
    private readonly definition: KindDefinition,
  ) {}

  /** Undefined where the policy wants nothing of it. */
  static ifWanted(
    parts: AuditParts,
    originator: Originator,
    write: OwnWrite,
    definition: KindDefinition,
  ): AuditedWrite | undefined {
    const { level = 'None' } = ruleFor(parts.policy, userOf(originator), askedByOwn(write, definition)) ?? {};
    return level === 'None' ? undefined : new AuditedWrite(parts, originator, write, definition);
  }

  /** Is called before each try. */
  sends(body: unknown): void {
    this.#request ??= this.#begun(body);
    if (this.write.verb !== 'patch') this.#request.sent(body);
  }

  readonly annotate: AuditedRequest['annotate'] = (...annotation) => this.#request?.annotate(...annotation);

  /** Settles as `writing` does, once that is in the log. */
  async of<W extends Written | undefined>(writing: Promise<W>): Promise<W> {
    const written = await writing.catch(async (error: unknown) => {
      await this.#request?.answered(errorResponse(error));
      throw error;
    });
    const isNew = this.write.verb === 'create' || written?.result === 'created';
    // A try that was sent and brought no answer has met a conflict, after which nothing was left to do.
    await this.#request?.answered(
      written ? bytesResponse(isNew ? 201 : 200, written.stored.bytes) : bytesResponse(409, []),
    );
    return written;
  }

  #begun(body: unknown): AuditedRequest {
    const { parts, originator, write, definition } = this;
    const sent = ownRequest(write, definition, body, originator.fieldManager);
    const request = new AuditedRequest(parts, sent, '', auditIdOf({}), askedByOwn(write, definition));
    void request.authenticated(userOf(originator)); // Lines are written in order, so the wait for the last one is for both.
    request.decided({ allowed: true, reason: '' });
    return request;
  }
}

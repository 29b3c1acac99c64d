/** Wraps the API and records each request in the audit log. A response is sent only after its event is written. */
import type { Duplex } from 'node:stream';
import { requestAttributes } from '../access/request-attributes.js';
import type { ApiRequest, ApiResponse, RequestHandler, StreamResponse } from '../api-request.js';
import { auditIdOf } from '../http/audit-id.js';
import { splitTarget } from '../query.js';
import { errorResponse } from '../respond.js';
import { AuditedRequest, type AuditDependencies } from './audited-request.js';
import type { AuditAttributes } from './find-audit-rule.js';

/** A placeholder: the request has not been authenticated yet. */
const NOBODY = { name: '', groups: [] };

function auditAttributesOf({ method, target }: ApiRequest): AuditAttributes {
  const { path, query } = splitTarget(target);
  return requestAttributes(NOBODY, method, path, query);
}

export class AuditedApi implements RequestHandler {
  constructor(
    private readonly deps: AuditDependencies,
    private readonly api: RequestHandler,
    private readonly remote = '',
  ) {}

  forClient(remote: string): RequestHandler {
    return new AuditedApi(this.deps, this.api, remote);
  }

  isProxied(target: string): boolean {
    return this.api.isProxied?.(target) ?? false;
  }

  async handle(request: ApiRequest): Promise<ApiResponse> {
    const audit = this.#beginAudit(request);
    const response = await this.api.handle({ ...request, audit });
    const headers = { ...response.headers, 'audit-id': audit.id };
    if (response.run) return { ...(await auditStream(response, audit)), headers };
    await audit.responded(response);
    return { ...response, headers };
  }

  async upgrade(request: ApiRequest, socket: Duplex, head: Uint8Array): Promise<void> {
    const audit = this.#beginAudit(request);
    try {
      await this.api.upgrade({ ...request, audit }, socket, head);
    } catch (error) {
      await audit.responded(errorResponse(error));
      throw error;
    }
    await audit.started({ code: 101 });
    if (socket.destroyed) await audit.completed();
    else socket.once('close', () => void audit.completed());
  }

  #beginAudit(request: ApiRequest): AuditedRequest {
    return new AuditedRequest(this.deps, request, this.remote, auditIdOf(request.headers), auditAttributesOf(request));
  }
}

async function auditStream(response: StreamResponse, audit: AuditedRequest): Promise<StreamResponse> {
  await audit.started({ code: response.status });
  return {
    ...response,
    run(sink) {
      sink.onClose(() => void audit.completed());
      response.run(sink);
    },
  };
}

/** Answers the dashboard's HTTP requests: the page's files, the login, and API requests on behalf of a session. */
import { dashboardPaths, type LoginRequest, type SessionInfo } from '../../../schemas/dashboard/protocol.js';
import { BadRequestError } from '../../../schemas/errors.js';
import { type ApiRequest, type ApiResponse, headerOf, type ResponseSink } from '../../../gateway/api-request.js';
import { MethodNotAllowedError, NoPageError } from '../../../gateway/http-errors.js';
import { auditIdOf } from '../../../gateway/http/audit-id.js';
import { splitTarget } from '../../../gateway/query.js';
import { jsonResponse } from '../../../gateway/respond.js';
import { servePageFile } from './page-files.js';
import { assertForwardable, forwardedHeaders, isApiPath, returnedHeaders } from './request-guards.js';
import { Visitor, type VisitorDependencies } from './visitor.js';

export interface RouteDependencies extends VisitorDependencies {
  /** The directory of the bundled page. */
  readonly directory: string;
  readonly linkCommand?: string;
}

const LOGIN_FIELDS: ReadonlyMap<unknown, readonly string[]> = new Map([
  ['link', ['code']],
  ['token', ['token']],
  ['oidc', ['code', 'verifier', 'nonce']],
  ['refresh', []],
]);
/** A session token, which contains the user's token, must fit into a header. */
const LOGIN_BYTES_MAX = 32 * 1024;

export const isRead = (method: string | undefined): boolean => method === 'GET' || method === 'HEAD';

const respond = (value: object): ApiResponse => jsonResponse(200, value, { 'cache-control': 'no-store' });

/** Throws StatusError. */
export async function route(deps: RouteDependencies, request: ApiRequest, address: string): Promise<ApiResponse> {
  const { sessions } = deps;
  const { path } = splitTarget(request.target);
  const token = /^Bearer (\S+)$/.exec(headerOf(request, 'authorization') ?? '')?.[1] ?? '';
  if (isApiPath(path)) return forward(new Visitor(deps, token, address), request);
  switch (`${request.method} ${path}`) {
    case `GET ${dashboardPaths.login}`:
      return respond({ methods: sessions.methods, linkCommand: deps.linkCommand });
    case `POST ${dashboardPaths.login}`: {
      const created = await sessions.logIn(parseLogin(request.body), token);
      return respond({ ...(await describeSession(deps, created, address)), token: created });
    }
    case `GET ${dashboardPaths.session}`:
      return respond(await describeSession(deps, token, address));
    case `DELETE ${dashboardPaths.session}`:
      sessions.logOut(token);
      return respond({});
    case `POST ${dashboardPaths.oidc}`:
      if (sessions.startOidc) return respond(await sessions.startOidc());
  }
  if (path.startsWith('/-/')) throw new NoPageError();
  if (!isRead(request.method)) throw new MethodNotAllowedError();
  return servePageFile(deps.directory, request, path);
}

async function forward(visitor: Visitor, request: ApiRequest): Promise<ApiResponse> {
  const { backend } = visitor;
  const { method, target, body, live } = request;
  assertForwardable(target);
  const auditId = auditIdOf({});
  const sent = { ...forwardedHeaders(request.headers), 'audit-id': auditId };
  const response = await backend.handle({ method, target, headers: sent, body, live, identity: undefined });
  const headers = returnedHeaders({ 'audit-id': auditId, ...response.headers });
  if (!response.run) return { ...response, headers };
  const run = (sink: ResponseSink): void => {
    sink.onClose(visitor.guard(method === 'GET' ? target : undefined, () => sink.abort()));
    response.run(sink);
  };
  return { ...response, headers, run };
}

async function describeSession(deps: RouteDependencies, token: string, address: string): Promise<SessionInfo> {
  const { session, backend } = new Visitor(deps, token, address);
  const { name, groups } = await backend.identify();
  const refreshInMs = session.refreshMs && Math.max(0, session.refreshMs - deps.clock.now());
  return { user: { name, groups }, expiresAt: new Date(session.expiresMs).toISOString(), refreshInMs };
}

function parseLogin(body: Uint8Array = new Uint8Array()): LoginRequest {
  if (body.length > LOGIN_BYTES_MAX) throw new BadRequestError(`a login may have at most ${LOGIN_BYTES_MAX} bytes`);
  try {
    const login = JSON.parse(Buffer.from(body).toString());
    if (LOGIN_FIELDS.get(login.method)?.every((field) => typeof login[field] === 'string')) return login;
  } catch {
    // Reported below.
  }
  throw new BadRequestError('the login request is malformed');
}

/**
 * The gateway's core, without sockets. It authenticates, authorizes and routes a request, then runs the verb. Its only
 * state is caches, so any number of gateways can run.
 */
import type { ResourceClient } from '../runtime/writes/resource-client.js';
import { StatusError } from '../schemas/errors.js';
import type { Duplex } from 'node:stream';
import type { RemoteApi } from '../runtime/aggregation/remote-api.js';
import type { Authenticator } from './access/authenticator.js';
import type { AccessAttributes } from './access/authorizer.js';
import { pathAttributes, proxiedMemberOf, resourceAttributes, requestAttributes } from './access/request-attributes.js';
import { findQueryRoute } from './access/query-permissions.js';
import { RequestAccess } from './access/request-access.js';
import type { User } from './access/user.js';
import type { Aggregator } from './aggregation/aggregator.js';
import { type ApiRequest, type ApiResponse, headerOf, type RequestHandler } from './api-request.js';
import { encodeErrorResponse } from './encode.js';
import { type Discovery, isPublic, MONITORING_PATH } from './discovery/discovery.js';
import type { RequestMetrics } from './request-metrics.js';
import type { FlowTicket } from './fairness/flow-ticket.js';
import { MethodNotAllowedError, NoPageError, UnknownPathError } from './http-errors.js';
import { checkTimeout, Query, queryOf, splitTarget } from './query.js';
import { runWithRecheck } from './node-queries/recheck-grants.js';
import { wantsPretty } from './negotiation.js';
import type { GatewayDependencies, ResourceCall } from './resource-call.js';
import { parseResourcePath, type ResourcePath } from './resource-path.js';
import { JSON_TYPE } from './respond.js';
import { Versions } from './versions/versions.js';
import { type Action, actionOf } from './verbs/verb-of.js';
import { withWarnings } from './warnings.js';
import { contain } from '../runtime/containment/containment.js';
import { requestWork } from './request-work.js';
import { isLongRunning } from './fairness/estimate-seats.js';
import { disabledBundleError, withBundles } from './verbs/definition-requests.js';
import { CRD_TYPE } from '../schemas/custom/definition.js';

/** An authorized request with its resource and verb resolved. */
interface Routed {
  readonly call: ResourceCall;
  readonly action: Action;
}

export class ApiServer implements RequestHandler {
  readonly #versions: Versions;
  readonly #access: RequestAccess;

  constructor(
    readonly deps: GatewayDependencies,
    authenticator: Authenticator,
    private readonly discovery: Discovery,
    private readonly metrics: RequestMetrics,
    private readonly aggregator?: Aggregator,
  ) {
    this.#versions = new Versions(deps);
    this.#access = new RequestAccess(authenticator, deps.authorizer, deps.anonymous);
  }

  /** Never rejects: errors become responses. */
  async handle(request: ApiRequest): Promise<ApiResponse> {
    const startedMs = this.deps.clock.monotonic();
    let label = request.method;
    let type = '';
    let routedPath: ResourcePath | undefined;
    const warnings: string[] = [];
    const visit = this.deps.fairness?.visit(request.body?.length ?? 0);
    try {
      const { path, query } = splitTarget(request.target);
      const { accessLease } = this.deps;
      const renewal = accessLease && !isPublic(request, path) ? accessLease.held() : undefined;
      if (renewal) await renewal;
      const remote = this.aggregator?.apiOf(request.target);
      if (remote) return releaseTicket(visit, await this.#proxy(remote, request, startedMs, visit));
      const resource = parseResourcePath(path);
      if (!resource) return releaseTicket(visit, await this.#handleOther(request, path, query, visit));
      const found = this.#route(request, resource, query, warnings, visit);
      const routed = found instanceof Promise ? await found : found;
      label = routed.action.name;
      type = routed.call.definition.type;
      routedPath = resource;
      const { deprecation } = routed.call.definition;
      if (deprecation !== undefined) warnings.push(deprecation);
      const work = requestWork(routed.call.user, request.method, path);
      const answer = contain(this.deps, work, () => routed.action.run(routed.call));
      const response = withWarnings(answer instanceof Promise ? await answer : answer, warnings);
      this.#observe(label, type, response.status, startedMs, routedPath);
      return releaseTicket(visit, response);
    } catch (error) {
      const response = withWarnings(
        await encodeErrorResponse(this.#logIfUnexpected(error, request), request),
        warnings,
      );
      // A target that is down must not count against the API's availability.
      if (!MONITORING_PATH.test(request.target)) this.#observe(label, type, response.status, startedMs, routedPath);
      return releaseTicket(visit, response);
    }
  }

  /**
   * Takes over the socket of an Upgrade request. If it fails before writing to the socket, throws the StatusError to
   * respond with.
   */
  async upgrade(request: ApiRequest, socket: Duplex, head: Uint8Array): Promise<void> {
    await this.deps.accessLease?.held();
    const { path, query } = splitTarget(request.target);
    const remote = this.aggregator?.apiOf(request.target);
    if (remote) {
      const user = await this.#remoteUserOf(request);
      return this.aggregator!.upgrade(remote, request, user, socket, head);
    }
    const resource = parseResourcePath(path);
    if (!resource) return this.#upgradeOther(request, path, socket, head);
    const unheard: string[] = []; // Warnings are discarded, because an upgrade response does not carry them.
    const { call, action } = await this.#route(request, resource, query, unheard);
    if (!action.upgrade) throw new MethodNotAllowedError();
    await action.upgrade(call, socket, head);
  }

  isProxied(target: string): boolean {
    return this.aggregator?.apiOf(target) !== undefined || proxiedMemberOf(target) !== undefined;
  }

  async #upgradeOther(request: ApiRequest, path: string, socket: Duplex, head: Uint8Array): Promise<void> {
    const { federation } = this.deps;
    if (federation?.isOfMembers(path)) return federation.upgrade(request, path, socket, head);
    const member = proxiedMemberOf(path);
    if (!federation || member === undefined) throw new UnknownPathError();
    // A WebSocket starts with GET, but can run commands.
    const user = await this.#remoteUserOf({ ...request, method: 'POST' });
    return federation.proxyUpgrade(member, request, user, socket, head);
  }

  async #proxy(api: RemoteApi, request: ApiRequest, startedMs: number, visit?: FlowTicket): Promise<ApiResponse> {
    const response = await this.aggregator!.pass(api, request, await this.#remoteUserOf(request, visit));
    this.#observe(request.method, `.${api.group}`, response.status, startedMs);
    return response;
  }

  /** Authenticates and authorizes a request for an aggregated API or a member, whose server also applies its own rules. */
  async #remoteUserOf(request: ApiRequest, visit?: FlowTicket): Promise<User> {
    const user = await this.#access.userOf(request);
    const { path, query } = splitTarget(request.target);
    const attributes = requestAttributes(user, request.method, path, query);
    await visit?.enter(attributes);
    await this.#access.authorize(attributes, request.audit);
    return user;
  }

  #observe(verb: string, type: string, code: number, startedMs: number, path?: ResourcePath): void {
    this.metrics.observe(verb, type, code, this.deps.clock.monotonic() - startedMs, path);
  }

  #logIfUnexpected(error: unknown, request: ApiRequest): unknown {
    if (!(error instanceof StatusError)) {
      this.deps.logger.error(
        { error, cause: String(error), method: request.method, target: request.target },
        'request failed unexpectedly',
      );
    }
    return error;
  }

  async #handleOther(request: ApiRequest, path: string, query: string, visit?: FlowTicket): Promise<ApiResponse> {
    const { federation } = this.deps;
    if (federation?.isOfMembers(path)) return federation.handle(request, path);
    const member = proxiedMemberOf(path);
    if (federation && member !== undefined)
      return federation.proxy(member, request, await this.#remoteUserOf(request, visit));
    const route = findQueryRoute(request.method, path);
    const run = route && this.deps.queries?.[route];
    if (run) {
      const attributes = requestAttributes(await this.#access.userOf(request), request.method, path, query);
      await visit?.enter(attributes);
      return contain(this.deps, requestWork(attributes.user, request.method, path), () =>
        runWithRecheck(run, { deps: this.deps, request, query: new Query(query), attributes }),
      );
    }
    if (this.deps.anonymous || !isPublic(request, path)) {
      const attributes = pathAttributes(await this.#access.userOf(request), request.method, path);
      await visit?.enter(attributes);
      await this.#access.authorize(attributes, request.audit);
    }
    if (!MONITORING_PATH.test(path)) checkTimeout(queryOf(query));
    const response = await this.discovery.path(request, path, new Query(query));
    if (!response) throw new NoPageError();
    return path.startsWith('/openapi') ? response : indentIfPretty(response, request, query);
  }

  #route(
    request: ApiRequest,
    path: ResourcePath,
    queryText: string,
    warnings: string[],
    visit?: FlowTicket,
  ): Routed | Promise<Routed> {
    const query = queryOf(queryText);
    const known = this.#access.known(request);
    if (!known) return this.#routeLazily(request, path, query, warnings, visit);
    const attributes = resourceAttributes(known, request.method, path, query);
    const pending = this.#admitRequest(attributes, query, request, visit);
    const route = () => this.#actionFor(known, request, path, query, warnings);
    return pending ? pending.then(route) : route();
  }

  async #routeLazily(
    request: ApiRequest,
    path: ResourcePath,
    query: Query,
    warnings: string[],
    visit?: FlowTicket,
  ): Promise<Routed> {
    const user = await this.#access.userOf(request);
    await this.#admitRequest(resourceAttributes(user, request.method, path, query), query, request, visit);
    return this.#actionFor(user, request, path, query, warnings);
  }

  /** Applies priority and fairness, then authorization. Returns undefined if neither has to wait. */
  #admitRequest(
    attributes: AccessAttributes,
    query: Query,
    { audit }: ApiRequest,
    visit?: FlowTicket,
  ): void | Promise<void> {
    const wait = visit?.enter(attributes, query);
    return wait
      ? wait.then(() => this.#access.authorize(attributes, audit))
      : this.#access.authorize(attributes, audit);
  }

  #actionFor(
    user: User,
    request: ApiRequest,
    path: ResourcePath,
    query: Query,
    warnings: string[],
  ): Routed | Promise<Routed> {
    const definition = this.deps.catalog.byResource(path.group, path.version, path.resource);
    const offered = definition ? undefined : this.deps.offered?.ensureDefined(path);
    if (offered) return offered.then(() => this.#actionFor(user, request, path, query, warnings));
    if (!definition) throw this.#notServed(path);
    const own = actionOf(definition, request.method, path, query);
    if (own.name !== 'watch' && !isLongRunning(path)) checkTimeout(query);
    const action =
      definition.type === CRD_TYPE && this.deps.offered
        ? { ...own, run: withBundles(own.run, own.name) }
        : (this.deps.federation?.actionFor(definition, path, own) ?? own);
    const call = {
      deps: this.deps,
      request,
      path,
      definition,
      query,
      user,
      warnings,
      client: this.#clientOf(user, warnings, request),
    };
    const isStored = definition.custom === undefined && definition.conversion === undefined;
    return isStored
      ? { call, action }
      : this.#versions.withVersion(call).then((through) => ({ call: through, action }));
  }

  #notServed(path: ResourcePath): StatusError {
    const [{ offered, catalog }, type] = [this.deps, `${path.resource}.${path.group}`];
    const bundle = offered?.bundleOf(type);
    if (bundle && !offered?.isEnabled(bundle) && !catalog.customType(type)) return disabledBundleError(type, bundle);
    return this.#isBuiltIn(path) ? new UnknownPathError() : new NoPageError();
  }

  #isBuiltIn({ group, version }: ResourcePath): boolean {
    const served = this.deps.catalog.groupVersions.find(
      (candidate) => candidate.group === group && candidate.version === version,
    );
    return served?.kinds.some(({ custom }) => custom === undefined) ?? false;
  }

  #clientOf({ name: username, uid, groups, extra }: User, warnings: string[], request: ApiRequest): ResourceClient {
    const [userAgent, annotate] = [headerOf(request, 'user-agent'), request.audit?.annotate];
    return this.deps.client.as({ username, uid, groups, extra, class: 'user', userAgent, warnings, annotate });
  }
}

const releaseTicket = (visit: FlowTicket | undefined, response: ApiResponse) => visit?.release(response) ?? response;

/** Indents a JSON response if the client wants pretty output. */
function indentIfPretty(response: ApiResponse, request: ApiRequest, query: string): ApiResponse {
  if (response.run || response.status !== 200 || response.headers['content-type'] !== JSON_TYPE) return response;
  if (!wantsPretty(request, new Query(query).get('pretty'))) return response;
  const text = Buffer.concat([response.body].flat() as Uint8Array[]).toString();
  return { ...response, body: Buffer.from(`${JSON.stringify(JSON.parse(text), undefined, 2)}\n`) };
}

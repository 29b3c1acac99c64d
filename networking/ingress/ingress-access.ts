/** Resolves the access rules of one path against Secrets and Services. If that fails, the path rejects all requests. */
import { parseIp } from '../../schemas/go/ip-address.js';
import type { AuthServer, ProxyFilters, ForwardAuthFilter, BasicAuthFilter } from '../proxy/proxy-filters.js';
import { substitute } from '../proxy/template.js';
import { isHostName } from '../proxy/safe-strings.js';
import type { ForwardAuthSettings } from './annotations/forward-auth-settings.js';
import { isClosedByProblem } from './annotations/ingress-settings.js';
import type { RuleVariables } from './annotations/template-variables.js';
import { targetOf } from './ingress-backend.js';
import type { RuleContext } from './ingress-rule.js';
import { type IngressDraft, type OwnIngress, secretOf } from './ingress-sources.js';

/** As in ingress-nginx, the paths of cert-manager's HTTP-01 solver need no authentication. */
const ACME_PATH = '/.well-known/acme-challenge/';

/** Returns undefined if the path must reject all requests. */
export function accessFilters(
  draft: IngressDraft,
  context: RuleContext,
  variables: RuleVariables,
): ProxyFilters | undefined {
  const { ingress, host, policies } = context;
  const policy = policies.of(host);
  const { filters, login, forwardAuth: auth } = ingress.settings.access;
  const close = (reason: string): undefined => {
    draft.warn(ingress, 'NobodyMayPass', `${reason}, so the paths of this Ingress return 503`);
  };
  if (isClosedByProblem(ingress.settings) || policy.closedBy === ingress) return undefined; // Already reported.
  if (policy.closedBy)
    return close(`Ingress ${policy.closedBy.key} has an access rule for all of ${host || '*'} that cannot be enforced`);
  if (isAcmePath(context)) return filters.satisfiesAny ? {} : filters;
  const own = ingress.settings.access.clientCertificate;
  if (own && !policy.clientCertificate) return close('auth-tls-secret applies only to the hosts of its rules');
  const check = own?.check ?? policy.clientCertificate?.check;
  const users = login && usersOf(draft, ingress, login);
  if (typeof users === 'string') return close(users);
  const forwardAuth = auth && forwardAuthOf(draft, context, auth, variables);
  if (typeof forwardAuth === 'string') return close(forwardAuth);
  const errorPage = check?.errorPage && substitute(check.errorPage, variables);
  return {
    ...(check && { clientCertificate: { ...check, ...(errorPage && { errorPage }) } }),
    ...filters,
    ...(users && { users }),
    ...(forwardAuth && { forwardAuth }),
  };
}

const isAcmePath = ({ written: { path = '' } }: RuleContext): boolean =>
  path.startsWith(ACME_PATH) && /^[\w-]*$/.test(path.slice(ACME_PATH.length));

function usersOf(
  draft: IngressDraft,
  ingress: OwnIngress,
  { secret: name, realm }: { readonly secret: string; readonly realm: string },
): BasicAuthFilter | string {
  const secret = secretOf(draft.sources, ingress, name);
  if (typeof secret === 'string') return secret;
  const { users, costlyUsers } = secret;
  if (costlyUsers) {
    const problem = `${costlyUsers.length} of the password hashes in Secret ${name} would take too long to verify (create them with \`htpasswd -B\`)`;
    if (users.length === 0) return problem;
    draft.warn(ingress, 'PasswordHashTooCostly', `${problem}, so their users cannot log in`);
  }
  return users.length > 0 ? { realm, users } : `Secret ${name} contains no user in htpasswd format`;
}

function forwardAuthOf(
  draft: IngressDraft,
  context: RuleContext,
  { isTls, host, port, target, headers, signIn, ...rest }: ForwardAuthSettings,
  variables: RuleVariables,
): ForwardAuthFilter | string {
  const server = authServerOf(draft, context, { isTls, port, host: substitute(host, variables) });
  if (typeof server === 'string') return server;
  return {
    ...rest,
    server,
    target: substitute(target, variables),
    headers: headers.map(({ name, value }) => ({ name, value: substitute(value, variables) })),
    ...(signIn && { signIn: substitute(signIn, variables) }),
  };
}

/** `name`, `name.namespace`, `name.namespace.svc` or the full DNS name of a Service. */
const SERVICE_NAME = /^([a-z\d-]+)(?:\.([a-z\d-]+)(\.svc(?:\.cluster\.local)?)?)?$/;

function authServerOf(
  draft: IngressDraft,
  { ingress, policies }: RuleContext,
  { isTls, host: written, port }: Pick<ForwardAuthSettings, 'isTls' | 'host' | 'port'>,
): AuthServer | string {
  // The client chooses these names, so they are never looked up in DNS.
  if (written === '${host}' || written === '${http_host}') return { kind: 'local' };
  const host = written.replace(/\.$/, '').replace(/^\[(.*)\]$/, '$1');
  const [, name, namespace = ingress.namespace, suffix] = SERVICE_NAME.exec(host) ?? [];
  if (name && (suffix || !host.includes('.') || draft.sources.services.get(`${namespace}/${name}`))) {
    const backend = { service: { name, port: { number: port } } };
    const target = targetOf(draft, ingress, backend, { protocol: isTls ? 'https' : 'http' }, namespace);
    if ('pool' in target) return { kind: 'pool', pool: target.pool };
    return `auth-url refers to port ${port} of Service ${namespace}/${name}, which cannot be used as a backend`;
  }
  if (port === (isTls ? 443 : 80) && policies.isServed(host)) return { kind: 'local' };
  if (parseIp(host) || isHostName(host)) return { kind: 'external', host, port, isTls };
  return 'the host in auth-url must be a name, an IP address or $host';
}

/** networking.k8s.io/v1 Ingress. */
import type { IIngress } from '../../api/networking-v1.js';
import type { FieldError } from '../../errors.js';
import { invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Label, dns1123Subdomain, portName, portNumber, wildcardSubdomain } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import {
  checkHostIsNoIp,
  ingressStatusErrors,
  loadBalancerText,
  loadBalancerWarnings,
} from './load-balancer-status.js';
import { checkTypedReference } from '../reference-rules.js';

type Ingress = Omit<IIngress, 'metadata'> & KubeObject;
type IngressSpec = NonNullable<IIngress['spec']>;
type Rule = NonNullable<IngressSpec['rules']>[number];
type HttpPath = NonNullable<Rule['http']>['paths'][number];
type Backend = HttpPath['backend'];

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
/** The deprecated way to specify the class. */
export const CLASS_ANNOTATION = 'kubernetes.io/ingress.class';
const PATH_TYPES = ['Exact', 'ImplementationSpecific', 'Prefix'];
const BAD_SEQUENCES = ['//', '/./', '/../', '%2f', '%2F'];
const BAD_SUFFIXES = ['/..', '/.'];
const HOSTS_SHOWN_MAX = 3;

function checkService(errors: FieldError[], service: NonNullable<Backend['service']>, path: string): void {
  const { name, port: { name: portText = '', number = 0 } = {} } = service;
  if (name) pushInvalid(errors, `${path}.service.name`, name, dns1123Label(name));
  else errors.push(required(`${path}.service.name`));
  if (portText && number) errors.push(invalid(path, '', 'cannot set both port name & port number'));
  else if (portText) pushInvalid(errors, `${path}.service.port.name`, portText, portName(portText));
  else if (number) pushInvalid(errors, `${path}.service.port.number`, number, portNumber(number));
  else errors.push(required(path, 'port name or number is required'));
}

function checkBackend(errors: FieldError[], { service, resource }: Partial<Backend> = {}, path: string): void {
  if (service && resource) errors.push(invalid(path, '', 'cannot set both resource and service backends'));
  else if (resource) checkTypedReference(errors, `${path}.resource`, resource);
  else if (service) checkService(errors, service, path);
  else errors.push(invalid(path, '', 'resource or service backend is required'));
}

function checkPathText(errors: FieldError[], { path = '', pathType }: HttpPath, at: string): void {
  const isFree = pathType === 'ImplementationSpecific';
  if (!path.startsWith('/') && !(isFree && path === '')) {
    errors.push(invalid(at, path, 'must be an absolute path'));
  }
  if (isFree) return;
  for (const text of BAD_SEQUENCES) {
    if (path.includes(text)) errors.push(invalid(at, path, `must not contain '${text}'`));
  }
  for (const text of BAD_SUFFIXES) if (path.endsWith(text)) errors.push(invalid(at, path, `cannot end with '${text}'`));
}

function checkHttpPath(errors: FieldError[], entry: HttpPath, at: string): void {
  const { pathType, backend } = entry;
  if (!pathType) {
    errors.push(required(`${at}.pathType`, 'pathType must be specified'));
    return;
  }
  if (PATH_TYPES.includes(pathType)) checkPathText(errors, entry, `${at}.path`);
  else errors.push(notSupported(`${at}.pathType`, pathType, PATH_TYPES));
  checkBackend(errors, backend, `${at}.backend`);
}

function checkPaths(errors: FieldError[], { paths = [] }: Partial<NonNullable<Rule['http']>>, at: string): void {
  if (paths.length === 0) errors.push(required(at));
  for (const [i, entry] of paths.entries()) checkHttpPath(errors, entry, `${at}[${i}]`);
}

const hostMessages = (host: string) => (host.includes('*') ? wildcardSubdomain(host) : dns1123Subdomain(host));

function checkRule(errors: FieldError[], { host, http }: Rule, at: string): void {
  if (host) {
    checkHostIsNoIp(errors, `${at}.host`, host);
    pushInvalid(errors, `${at}.host`, host, hostMessages(host));
  }
  if (http) checkPaths(errors, http, `${at}.http.paths`);
}

function checkTls(errors: FieldError[], { tls = [] }: IngressSpec): void {
  for (const [i, { hosts = [], secretName }] of tls.entries()) {
    for (const [j, host] of hosts.entries()) {
      pushInvalid(errors, `spec.tls[${i}].hosts[${j}]`, host, hostMessages(host));
    }
    if (secretName) pushInvalid(errors, `spec.tls[${i}].secretName`, secretName, dns1123Subdomain(secretName));
  }
}

function validate({ metadata, spec = {} }: Ingress): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const { rules = [], defaultBackend, ingressClassName } = spec;
  if (rules.length === 0 && !defaultBackend) {
    errors.push(invalid('spec', spec.rules ?? null, 'either `defaultBackend` or `rules` must be specified'));
  }
  if (defaultBackend) checkBackend(errors, defaultBackend, 'spec.defaultBackend');
  for (const [i, rule] of rules.entries()) checkRule(errors, rule, `spec.rules[${i}]`);
  checkTls(errors, spec);
  if (ingressClassName !== undefined) {
    pushInvalid(errors, 'spec.ingressClassName', ingressClassName, dns1123Subdomain(ingressClassName));
  }
  return errors;
}

function validateCreate({ metadata, spec }: Ingress): FieldError[] {
  const annotation = metadata.annotations?.[CLASS_ANNOTATION];
  const name = spec?.ingressClassName;
  if (annotation === undefined || name === undefined || annotation === name) return [];
  const reason = 'must match `ingressClassName` when both are specified';
  return [invalid(`annotations.${CLASS_ANNOTATION}`, annotation, reason)];
}

function warningsOf({ metadata, spec }: Ingress, previous: Ingress | undefined): string[] {
  if (previous || metadata.annotations?.[CLASS_ANNOTATION] === undefined || spec?.ingressClassName !== undefined)
    return [];
  return [`annotation "${CLASS_ANNOTATION}" is deprecated, please use 'spec.ingressClassName' instead`];
}

function hostsOf(rules: readonly Rule[]): string {
  const named = rules.filter(({ host }) => host);
  if (named.length === 0) return '*';
  const shown = named.slice(0, HOSTS_SHOWN_MAX).map(({ host }) => host);
  const areAll = named.length < HOSTS_SHOWN_MAX || named[HOSTS_SHOWN_MAX - 1] === rules.at(-1);
  return areAll ? shown.join(',') : `${shown.join(',')} + ${rules.length - HOSTS_SHOWN_MAX} more...`;
}

export const ingress = defineKind<Ingress>({
  group: 'networking.k8s.io',
  version: 'v1',
  kind: 'Ingress',
  plural: 'ingresses',
  shortNames: ['ing'],
  subresources: [{ name: 'status', kind: 'Ingress', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.networking.v1.Ingress',
  hasGeneration: true,
  prepareForCreate(object) {
    object.status = { loadBalancer: {} };
  },
  prepareForUpdate(next, previous) {
    next.status = previous.status;
  },
  prepareForStatusUpdate(next, previous) {
    next.spec = previous.spec;
  },
  validate,
  validateCreate,
  validateStatusUpdate: ({ status }: Ingress) => ingressStatusErrors(status?.loadBalancer?.ingress),
  warningsOf,
  statusWarningsOf: ({ status }: Ingress) => loadBalancerWarnings(status?.loadBalancer?.ingress),
  columns: [
    NAME_COLUMN,
    column('Class', 'The IngressClass of the Ingress.'),
    column('Hosts', 'The hosts that requests are matched against.'),
    column('Address', 'The address of the load balancer.'),
    column('Ports', 'The open ports, including 443 if TLS is configured.'),
    AGE_COLUMN,
  ],
  cells: (object: Ingress, nowMs) => [
    object.metadata.name,
    object.spec?.ingressClassName ?? '<none>',
    hostsOf(object.spec?.rules ?? []),
    loadBalancerText(object.status?.loadBalancer?.ingress),
    object.spec?.tls?.length ? '80, 443' : '80',
    ageCell(object, nowMs),
  ],
});

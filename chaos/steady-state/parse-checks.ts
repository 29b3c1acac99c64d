/** The `steadyState` of a plan: what must stay true of the user's application during the faults. */
import { ChaosError } from '../chaos-error.js';
import { duration, list, number, readMapping, readNamespace, text } from '../plan-fields.js';

interface ObjectName {
  /** As kubectl accepts it: `deployment`, `sts`, `clusters.postgresql.cnpg.io`. */
  readonly type: string;
  readonly name: string;
}

export interface HttpCheck {
  readonly kind: 'http';
  /** A URL, or a Service that is reached through the API's proxy. `service` may end in `:PORT`. */
  readonly target: { readonly url: string } | { readonly service: string; readonly path: string };
  /** The default is any from 200 to 399, as for a pod's probes. */
  readonly status: number | undefined;
  readonly contains: string | undefined;
}

type CheckDetails =
  | { readonly kind: 'ready'; readonly object: ObjectName; readonly atLeast: number | undefined }
  | { readonly kind: 'condition'; readonly object: ObjectName; readonly type: string; readonly status: string }
  | HttpCheck
  | { readonly kind: 'noNewProblems' };

export type SteadyStateCheck = CheckDetails & {
  readonly name: string;
  readonly namespace: string | undefined;
  /** How long the check may fail without interruption. */
  readonly tolerateMs: number;
  readonly timeoutMs: number;
};

type Fields = Readonly<Record<string, unknown>>;

const fieldsByKind = {
  ready: ['atLeast'],
  condition: ['type', 'status'],
  http: ['status', 'contains'],
  noNewProblems: [],
} as const;
const commonFields = ['name', 'namespace', 'tolerate', 'timeout'];
const checksMax = 20;

/** Throws a one-line ChaosError. */
export function parseChecks(value: unknown): SteadyStateCheck[] {
  const entries = list(value, 'steadyState');
  if (entries.length === 0 || entries.length > checksMax)
    throw new ChaosError(`steadyState must have 1 to ${checksMax} checks, e.g. - ready: deployment/web`);
  return entries.map((entry, i) => parseCheck(entry, `steadyState[${i}]`));
}

export function parseCheck(value: unknown, where: string): SteadyStateCheck {
  const all = Object.keys(fieldsByKind) as CheckDetails['kind'][];
  const [kind, ...others] = all.filter((name) => typeof value === 'object' && value !== null && name in value);
  if (!kind || others.length > 0)
    throw new ChaosError(`${where} must have exactly one of the fields ${all.join(', ')}`);
  const fields = readMapping(value, where, [kind, ...fieldsByKind[kind], ...commonFields]);
  const details = parseDetails(kind, fields, where);
  if (details.kind === 'http' && 'url' in details.target && fields['namespace'] !== undefined)
    throw new ChaosError(`${where}.namespace does not apply to a URL`);
  const timeoutMs = duration(fields['timeout'] ?? '5s', `${where}.timeout`, 60_000);
  if (timeoutMs < 1) throw new ChaosError(`${where}.timeout must be above 0`);
  return {
    ...details,
    name: fields['name'] === undefined ? describe(details) : text(fields['name'], `${where}.name`),
    namespace: readNamespace(fields['namespace'], `${where}.namespace`),
    tolerateMs: duration(fields['tolerate'] ?? '0s', `${where}.tolerate`, 60 * 60_000),
    timeoutMs,
  };
}

function parseDetails(kind: CheckDetails['kind'], fields: Fields, where: string): CheckDetails {
  const at = (field: string): string => `${where}.${field}`;
  const count = (field: string, min: number, max: number): number | undefined => {
    if (fields[field] === undefined) return undefined;
    const value = number(fields[field], at(field), max);
    if (Number.isInteger(value) && value >= min) return value;
    throw new ChaosError(`${at(field)} must be a whole number from ${min} to ${max}`);
  };
  if (kind === 'ready') return { kind, object: parseObject(fields[kind], at(kind)), atLeast: count('atLeast', 1, 1e6) };
  if (kind === 'condition') {
    const status = parseStatus(fields['status'] ?? true, at('status'));
    return { kind, object: parseObject(fields[kind], at(kind)), type: text(fields['type'], at('type')), status };
  }
  if (kind === 'http') {
    const contains = fields['contains'] === undefined ? undefined : text(fields['contains'], at('contains'));
    const [target, status] = [parseTarget(fields[kind], at(kind)), count('status', 200, 599)];
    if ('service' in target && (status ?? 0) >= 400)
      throw new ChaosError(`${at('status')} must be below 400 for a Service, whose errors look like the API's own`);
    return { kind, target, status, contains };
  }
  if (fields[kind] !== true) throw new ChaosError(`${at(kind)} must be true`);
  return { kind };
}

function parseObject(value: unknown, where: string): ObjectName {
  const [, type, name] = /^([\w.-]+)\/(\w[\w.:-]*)$/.exec(text(value, where)) ?? [];
  if (!type || !name) throw new ChaosError(`${where} must be TYPE/NAME, e.g. deployment/web`);
  return { type, name };
}

/** YAML reads an unquoted True as a boolean. */
function parseStatus(value: unknown, where: string): string {
  const status = ['True', 'False', 'Unknown'].find((known) => known.toLowerCase() === String(value).toLowerCase());
  if (!status) throw new ChaosError(`${where} must be True, False or Unknown`);
  return status;
}

function parseTarget(value: unknown, where: string): HttpCheck['target'] {
  const target = text(value, where);
  if (/^https?:\/\//.test(target) && URL.canParse(target)) return { url: target };
  const [, service, path = '/'] = /^(?:service|svc)\/([a-z0-9-]+(?::[a-z0-9-]+)?)(\/\S*)?$/.exec(target) ?? [];
  // The client would resolve `..`, and request another path of the API.
  if (service && !/[/\\](\.|%2e){2}([/\\?#]|$)/i.test(path)) return { service, path };
  throw new ChaosError(`${where} must be an http or https URL, or service/NAME:PORT/PATH`);
}

function describe(check: CheckDetails): string {
  if (check.kind === 'noNewProblems') return 'no new problems';
  if (check.kind === 'http') {
    if ('service' in check.target) return `service/${check.target.service}${check.target.path.split('?')[0]} responds`;
    const { origin, pathname } = new URL(check.target.url); // Credentials and the query stay out of the report.
    return `${origin}${pathname} responds`;
  }
  const object = `${check.object.type}/${check.object.name}`;
  if (check.kind === 'condition') return `${object} has ${check.type}=${check.status}`;
  return `${object} has ${check.atLeast === undefined ? 'all' : `at least ${check.atLeast} of its`} pods ready`;
}

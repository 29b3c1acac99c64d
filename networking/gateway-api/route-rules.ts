/** Compiles the rules of a route to proxy rules, and collects what its status must report. */
import type { PlannedPool } from '../proxy/routing-plan.js';
import type { DirectResponse, ProxyRule, WeightedTarget } from '../proxy/routing-table.js';
import type {
  BackendReference,
  ConditionCause,
  RouteFilter,
  RouteItem,
  RouteRule,
} from '../../schemas/messages/gateway-objects.js';
import type { RankedRule } from './precedence.js';
import { type RouteContext, resolveBackend } from './route-backends.js';
import { compileFilters, validateFilters } from './route-filters.js';
import { compileMatch, validateMatch } from './route-matches.js';

export interface CompiledRoute {
  readonly rules: readonly RankedRule[];
  readonly pools: Readonly<Record<string, PlannedPool>>;
  /** References that cannot be resolved. */
  readonly unresolved: readonly ConditionCause[];
  /** Rules and matches that cannot be applied, each with its field path and the cause. */
  readonly invalid: readonly string[];
  /** At least one rule is served as specified. */
  readonly hasValidRule: boolean;
  /** Field paths of settings that have no effect. */
  readonly ignored: readonly string[];
}

interface CompiledAction extends Pick<CompiledRoute, 'pools' | 'unresolved'> {
  readonly effect: Pick<ProxyRule, 'action' | 'filters'>;
}

/** These fields exist only in the experimental channel. A rule is safe to serve without them. */
const IGNORED_FIELDS = ['retry', 'sessionPersistence'] as const;

export function compileRoute(context: RouteContext, route: RouteItem): CompiledRoute {
  const all = route.rules.map((rule, index) => compileRule(context, rule, index));
  return {
    rules: all.flatMap(({ rules }) => rules),
    pools: Object.assign({}, ...all.map(({ pools }) => pools)),
    unresolved: all.flatMap(({ unresolved }) => unresolved),
    invalid: all.flatMap(({ invalid }) => invalid),
    hasValidRule: all.some(({ hasValidRule }) => hasValidRule),
    ignored: all.flatMap(({ ignored }) => ignored),
  };
}

/**
 * A rule whose filters cannot be applied keeps its matches and responds with an error. If it were dropped, a broader
 * rule could forward the same requests without the filter, which may perform authentication.
 */
function compileRule(context: RouteContext, written: RouteRule, index: number): CompiledRoute {
  const { kind, key } = context;
  const field = `spec.rules[${index}]`;
  const rule = hoistBackendFilters(written);
  const problem = validateRule(rule);
  const { effect, pools, unresolved } = problem ? rejectRequests(context, rule) : compileAction(context, rule);
  const invalid = problem ? [`${field}: ${problem}, so its requests receive an error`] : [];
  const rules = (rule.matches?.length ? rule.matches : [{}]).flatMap((match, position) => {
    const cause = validateMatch(match);
    if (cause) invalid.push(`${field}.matches[${position}]: ${cause}, so it matches no request`);
    // The id has two dots because the ids of Ingress rules begin with a namespace, and no name begins with a dot.
    const id = `${kind.toLowerCase()}..${key.replace('/', '.')}.${index}.${position}`;
    return cause ? [] : [{ id, source: `${kind}/${key}`, ...compileMatch(match), ...effect }];
  });
  const ignored = IGNORED_FIELDS.filter((name) => rule[name]).map((name) => `${field}.${name}`);
  return { rules, pools, unresolved, invalid, hasValidRule: !problem && rules.length > 0, ignored };
}

const appliesPerBackend = ({ requestHeaderModifier, responseHeaderModifier, urlRewrite }: RouteFilter): boolean =>
  Boolean(requestHeaderModifier ?? responseHeaderModifier ?? urlRewrite);

/**
 * The proxy applies redirects and CORS only to whole rules. With a single backend, its filters can be moved to the
 * rule.
 */
function hoistBackendFilters(rule: RouteRule): RouteRule {
  const [only, ...others] = rule.backendRefs ?? [];
  if (!only?.filters || only.weight === 0 || others.length > 0) return rule;
  return {
    ...rule,
    filters: [...(rule.filters ?? []), ...only.filters.filter((filter) => !appliesPerBackend(filter))],
    backendRefs: [{ ...only, filters: only.filters.filter(appliesPerBackend) }],
  };
}

function validateRule({ filters = [], backendRefs = [], matches = [] }: RouteRule): string | undefined {
  const ofBackends = backendRefs.map((backendRef) => backendRef.filters ?? []);
  const problem = [filters, ...ofBackends].map(validateFilters).find(Boolean);
  if (problem) return problem;
  const perBackend = ofBackends.flat().find((filter) => !appliesPerBackend(filter));
  if (perBackend) return `filter ${perBackend.type} is not supported on one of several backendRefs`;
  const replacesPrefix = [filters, ...ofBackends]
    .flat()
    .some((filter) => (filter.urlRewrite ?? filter.requestRedirect)?.path?.type === 'ReplacePrefixMatch');
  const hasOtherMatch = matches.some(({ path }) => (path?.type ?? 'PathPrefix') !== 'PathPrefix');
  return replacesPrefix && hasOtherMatch ? 'ReplacePrefixMatch requires a PathPrefix match' : undefined;
}

/** gRPC clients read 503 as UNAVAILABLE, which the specification requires, and 500 as UNKNOWN. */
const errorResponse = ({ kind }: RouteContext, reason: string): DirectResponse => ({
  status: kind === 'GRPCRoute' ? 503 : 500,
  reason,
});

function rejectRequests(context: RouteContext, { filters = [], backendRefs = [] }: RouteRule): CompiledAction {
  const all = [...filters, ...backendRefs.flatMap((backendRef) => backendRef.filters ?? [])];
  const unresolved = all
    .flatMap(({ extensionRef }) => extensionRef ?? [])
    .map(({ kind, name }) => ({ reason: 'InvalidKind', message: `extension filter ${kind} ${name} is not supported` }));
  return { effect: { action: { kind: 'answer', ...errorResponse(context, 'invalid-filter') } }, pools: {}, unresolved };
}

function compileAction(context: RouteContext, rule: RouteRule): CompiledAction {
  const pools: Record<string, PlannedPool> = {};
  const unresolved: ConditionCause[] = [];
  const targets = (rule.backendRefs ?? []).map((reference): WeightedTarget => {
    const backend = resolveBackend(context, rule, reference);
    const share = compileShare(reference);
    if (backend.kind === 'untrusted') return { ...share, answer: errorResponse(context, 'no-authority') };
    if (backend.kind === 'unresolved') {
      unresolved.push(backend.cause);
      return { ...share, answer: errorResponse(context, 'no-backend') };
    }
    pools[backend.id] = backend.pool;
    return { ...share, pool: backend.id };
  });
  const { filters, redirect } = compileFilters(rule.filters ?? []);
  const forward: ProxyRule['action'] = targets.some(({ weight }) => weight > 0)
    ? { kind: 'forward', targets }
    : { kind: 'answer', ...errorResponse(context, 'no-backend') };
  return {
    effect: { ...(Object.keys(filters).length > 0 && { filters }), action: redirect ?? forward },
    pools,
    unresolved,
  };
}

function compileShare({ weight = 1, filters = [] }: BackendReference): Pick<WeightedTarget, 'weight' | 'filters'> {
  return { weight, ...(filters.length > 0 && { filters: compileFilters(filters).filters }) };
}

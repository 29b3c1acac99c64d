/** Reads the rules and dashboards of kubernetes-mixin from a checkout of kube-prometheus, and counts which have data. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import type { Labels, PrometheusApi } from './prometheus-api.js';

export interface Rule {
  readonly alert?: string;
  readonly expr: string;
  readonly for?: string | undefined;
  readonly labels?: Labels;
}

export interface RuleGroup {
  readonly name: string;
  readonly rules: readonly Rule[];
}

export interface Mixin {
  /** Its rules, and the recording rules of kube-prometheus that its dashboards use. Alerts have `source="mixin"`. */
  readonly groups: readonly RuleGroup[];
  readonly queries: readonly { readonly board: string; readonly expr: string }[];
}

/** The dashboards of other mixins, and those of Windows pods. */
const OTHER_BOARDS = /^(alertmanager|grafana|nodes?[-.]|prometheus|k8s-resources-windows)/;
const SELECTOR = /[a-z_:][\w:]*\{[^}]*\}|\b[a-z_]\w*:[a-z][\w:]+/g;
/** An alert needs no series for what it excludes. */
const EXCLUSION = /unless\s+(on|ignoring)\s*\([^)]*\)\s*\w+\{[^}]*\}/g;

export function readMixin(checkout: string): Mixin {
  const read = (name: string) => parse(readFileSync(path.join(checkout, 'manifests', `${name}.yaml`), 'utf8'));
  const groupsOf = (name: string): readonly RuleGroup[] => read(`${name}-prometheusRule`).spec.groups;
  const mark = (rule: Rule): Rule => (rule.alert ? { ...rule, labels: { ...rule.labels, source: 'mixin' } } : rule);
  const own = groupsOf('kubernetesControlPlane').map(({ name, rules }) => ({ name, rules: rules.map(mark) }));
  const recording = [...groupsOf('nodeExporter'), ...groupsOf('kubePrometheus')].map(({ name, rules }) => ({
    name,
    rules: rules.filter(({ alert }) => !alert),
  }));
  const files = (read('grafana-dashboardDefinitions').items as { data: Labels }[]).flatMap(({ data }) =>
    Object.entries(data),
  );
  const queries = files
    .filter(([board]) => !OTHER_BOARDS.test(board))
    .flatMap(([board, json]) => queriesOf(JSON.parse(json)).map((expr) => ({ board, expr })));
  return { groups: [...own, ...recording], queries };
}

export function queriesOf(board: unknown): string[] {
  if (typeof board !== 'object' || board === null) return [];
  const { expr } = board as { expr?: unknown };
  return typeof expr === 'string' ? [expr] : Object.values(board).flatMap(queriesOf);
}

/** Substitutes Grafana's variables. All instances are selected. */
export const withVariables = (expr: string, variables: Labels): string =>
  expr
    .replaceAll(/=~?"\$\{?instance\}?"/g, '=~".+"')
    .replaceAll(/\$\{?(\w+)(?::\w+\}|(?<=\{\w+)\})?/g, (all, name: string) => variables[name] ?? all);

const selectorsOf = (expr: string): string[] => [...new Set(expr.replaceAll(EXCLUSION, '').match(SELECTOR))];

/** Returns each alert with those of its selectors, label matchers included, that have matched no series. */
export async function findMissingSeries({ groups }: Mixin, prometheus: PrometheusApi): Promise<[string, string[]][]> {
  const found: [string, string[]][] = [];
  for (const { alert, expr } of groups.flatMap(({ rules }) => rules)) {
    if (!alert) continue;
    const missing: string[] = [];
    for (const selector of selectorsOf(expr))
      if ((await prometheus.query(`count(last_over_time(${selector}[1h]))`)).length === 0) missing.push(selector);
    found.push([alert, missing]);
  }
  return found;
}

/** Returns one line per query that would show nothing. A query that fails counts as such. */
export async function findEmptyQueries(
  queries: Mixin['queries'],
  variables: Labels,
  prometheus: PrometheusApi,
): Promise<string[]> {
  const empty: string[] = [];
  for (const { board, expr } of queries) {
    const result = await prometheus.hasData(withVariables(expr, variables)).catch((error: Error) => error.message);
    const names = new Set(selectorsOf(expr).map((selector) => selector.replace(/\{[^]*/, '')));
    if (result !== true) empty.push(`${board}: ${[...names].join(' ')}${result ? ` (${result})` : ''}`);
  }
  return empty;
}

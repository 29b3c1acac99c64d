/** Fills in a PrometheusMetric's query and reads Prometheus' response. Pure. */
import type { SelectorInput } from '../../../../schemas/meta/label-selector.js';
import { tryParseJson } from '../../../../schemas/meta/try-parse-json.js';

const PLACEHOLDER = /\$(namespace|selector)\b/g;
/** Matches every series. An empty text would leave a stray comma. */
const NO_MATCHERS = 'troupe_no_such_label=""';
const MESSAGE_LENGTH_MAX = 300;

/** The selector is a user's, so its values stay string literals. Throws an Error if it cannot be applied. */
export function fillQuery(template: string, namespace: string, selector: SelectorInput | undefined): string {
  const matchers = matchersOf(selector);
  if (matchers.length > 0 && !/\$selector\b/.test(template))
    throw new Error("the metric has a selector, but the PrometheusMetric's query has no $selector");
  return template.replaceAll(PLACEHOLDER, (_, name: string) =>
    name === 'namespace' ? namespace : matchers.join(',') || NO_MATCHERS,
  );
}

function matchersOf(selector: SelectorInput | undefined): string[] {
  const exact = Object.entries(selector?.matchLabels ?? {}).map(
    ([key, value]) => `${labelName(key)}=${JSON.stringify(value)}`,
  );
  const others = (selector?.matchExpressions ?? []).map(({ key = '', operator, values }) => {
    const name = labelName(key);
    const pattern = JSON.stringify(
      (values ?? []).map((value) => value.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('|'),
    );
    if (operator === 'In' || operator === 'NotIn') return `${name}${operator === 'In' ? '=~' : '!~'}${pattern}`;
    if (operator === 'Exists' || operator === 'DoesNotExist') return `${name}${operator === 'Exists' ? '!=' : '='}""`;
    throw new Error(`${JSON.stringify(operator)} is not a valid label selector operator`);
  });
  return [...exact, ...others];
}

/** Excludes `__name__`, with which a user could select another metric. */
function labelName(key: string): string {
  if (/^(?!__)[a-zA-Z_]\w*$/.test(key)) return key;
  throw new Error(`${JSON.stringify(key)} is not a Prometheus label name`);
}

interface QueryResponse {
  readonly error?: unknown;
  readonly data?: { readonly resultType?: string; readonly result?: readonly unknown[] };
}

/** Returns the values of an instant query. Throws an Error unless there is at least one, and all are finite. */
export function readQueryResponse(status: number, body: string): number[] {
  const { error, data } = parse(body) ?? {};
  if (status !== 200 || !Array.isArray(data?.result)) {
    const reason = typeof error === 'string' ? `: ${error.slice(0, MESSAGE_LENGTH_MAX)}` : ', and no query result';
    throw new Error(`Prometheus responded with status ${status}${reason}`);
  }
  const { resultType, result } = data;
  if (resultType !== 'vector' && resultType !== 'scalar')
    throw new Error('the query must return an instant vector or a scalar');
  const samples =
    resultType === 'scalar' ? [result] : result.map((series) => (series as { value?: unknown[] } | null)?.value);
  const values = samples.map((sample) => Number.parseFloat(String(sample?.[1])));
  if (values.length === 0) throw new Error('the query returned no series');
  if (!values.every(Number.isFinite)) throw new Error('the query returned NaN or an infinite value');
  return values;
}

function parse(body: string): QueryResponse | undefined {
  return tryParseJson(body) as QueryResponse | undefined;
}

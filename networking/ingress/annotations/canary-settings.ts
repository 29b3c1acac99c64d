/** The canary annotations, which give an Ingress a share of the requests for another Ingress's paths. */
import { isFieldName } from '../../proxy/safe-strings.js';
import type { AnnotationValues } from './annotation-values.js';

export interface CanarySettings {
  readonly header?: string;
  /** The header value to match, instead of `always` and `never`. */
  readonly value?: { readonly kind: 'exact' | 'regex'; readonly value: string };
  readonly cookie?: string;
  readonly weight: number;
  readonly total: number;
}

export const canaryAnnotations = [
  'canary',
  'canary-by-header',
  'canary-by-header-value',
  'canary-by-header-pattern',
  'canary-by-cookie',
  'canary-weight',
  'canary-weight-total',
];

export function canarySettings(values: AnnotationValues): CanarySettings | undefined {
  values.requireFor('canary', canaryAnnotations);
  if (!values.flag('canary')) return undefined;
  values.requireFor('canary-by-header', ['canary-by-header-value', 'canary-by-header-pattern']);
  const [header, cookie] = [nameOf(values, 'canary-by-header'), nameOf(values, 'canary-by-cookie')];
  const [exact, regex] = [values.line('canary-by-header-value'), values.line('canary-by-header-pattern')];
  const value = exact
    ? ({ kind: 'exact', value: exact } as const)
    : regex && ({ kind: 'regex', value: regex } as const);
  const total = values.number('canary-weight-total', 1_000_000) || 100;
  return {
    ...(header && { header, ...(value && { value }) }),
    ...(cookie && { cookie }),
    weight: Math.min(values.number('canary-weight', 1_000_000) ?? 0, total),
    total,
  };
}

function nameOf(values: AnnotationValues, name: string): string | undefined {
  const text = values.token(name);
  return text === undefined || isFieldName(text) ? text : values.reject(name, 'is not a valid header or cookie name');
}

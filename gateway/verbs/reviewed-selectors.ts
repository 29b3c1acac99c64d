/** Converts the selectors of an access review to the text form that requests use. */
import type { IResourceAttributes } from '../../schemas/api/authorization-v1.js';
import { parseFieldSelector } from '../../schemas/meta/field-selector.js';
import { parseLabelSelector, selectorText } from '../../schemas/meta/label-selector.js';

type Selector = NonNullable<IResourceAttributes['fieldSelector' | 'labelSelector']>;
type Requirement = NonNullable<Selector['requirements']>[number];

const escapeValue = (value: string): string => value.replaceAll(/[\\,=]/g, String.raw`\$&`);

const fieldSelectorText = (requirements: readonly Requirement[]): string =>
  requirements
    .map(({ key, operator, values = [] }) => `${key}${operator === 'In' ? '=' : '!='}${escapeValue(values[0] ?? '')}`)
    .join();

const labelSelectorText = (requirements: readonly Requirement[]): string =>
  selectorText({ matchExpressions: requirements.map(({ values = [], ...rest }) => ({ ...rest, values })) });

const SUPPORTED = {
  fieldSelector: ({ operator, values = [] }: Requirement): boolean =>
    ['In', 'NotIn'].includes(operator) && values.length === 1,
  labelSelector: ({ operator }: Requirement): boolean => ['In', 'NotIn', 'Exists', 'DoesNotExist'].includes(operator),
} as const;

interface Read {
  readonly text?: string;
  readonly error?: string;
}

function read(
  name: 'fieldSelector' | 'labelSelector',
  { rawSelector, requirements = [] }: Partial<Selector>,
  textOf: (requirements: readonly Requirement[]) => string,
  parse: (text: string) => unknown,
): Read {
  const supported = requirements.filter(SUPPORTED[name]);
  const text = rawSelector || textOf(supported);
  const ignored = (extent = ''): string => `spec.resourceAttributes.${name} ${extent}ignored due to parse error`;
  try {
    parse(text);
  } catch {
    return { error: ignored() };
  }
  if (supported.length === requirements.length) return text === '' ? {} : { text };
  return text === '' ? { error: ignored() } : { text, error: ignored('partially ') };
}

/** An invalid selector is reported in `errors` and omitted, so the broader, unrestricted request is authorized. */
export function reviewedSelectors({ fieldSelector = {}, labelSelector = {} }: Partial<IResourceAttributes>) {
  const fields = read('fieldSelector', fieldSelector, fieldSelectorText, parseFieldSelector);
  const labels = read('labelSelector', labelSelector, labelSelectorText, parseLabelSelector);
  return {
    selectors: {
      ...(fields.text !== undefined && { fieldSelector: fields.text }),
      ...(labels.text !== undefined && { labelSelector: labels.text }),
    },
    errors: [fields, labels].flatMap(({ error }) => error ?? []),
  };
}

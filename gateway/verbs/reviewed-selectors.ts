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
  const text = rawSelector || textOf(requirements);
  try {
    parse(text);
    return text === '' ? {} : { text };
  } catch {
    return { error: `spec.resourceAttributes.${name} ignored due to parse error` };
  }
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

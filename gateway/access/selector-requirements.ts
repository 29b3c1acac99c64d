/** Converts a request's selectors to the requirements of a SubjectAccessReview. */
import { parseFieldSelector } from '../../schemas/meta/field-selector.js';
import { type Operator, parseLabelSelector } from '../../schemas/meta/label-selector.js';

interface Requirement {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

/** The `>` and `<` operators have no equivalent. */
const OPERATORS: Partial<Record<Operator, string>> = {
  in: 'In',
  notin: 'NotIn',
  exists: 'Exists',
  '!': 'DoesNotExist',
};

const fieldRequirements = (text: string): readonly Requirement[] =>
  parseFieldSelector(text).map(({ field, equal, value }) => ({
    key: field,
    operator: equal ? 'In' : 'NotIn',
    values: [value],
  }));

const labelRequirements = (text: string): readonly Requirement[] =>
  parseLabelSelector(text).flatMap(({ key, operator: given, values }) => {
    const operator = OPERATORS[given];
    return operator === undefined ? [] : [{ key, operator, ...(values.length > 0 && { values }) }];
  });

/** An invalid selector is omitted, so the broader, unrestricted request is authorized. */
function parseIfValid(
  read: (text: string) => readonly Requirement[],
  text = '',
): { requirements: readonly Requirement[] } | undefined {
  if (text === '') return undefined;
  try {
    const requirements = read(text);
    return requirements.length > 0 ? { requirements } : undefined;
  } catch {
    return undefined;
  }
}

export function selectorRequirements(selectors: { readonly fieldSelector?: string; readonly labelSelector?: string }) {
  const [fieldSelector, labelSelector] = [
    parseIfValid(fieldRequirements, selectors.fieldSelector),
    parseIfValid(labelRequirements, selectors.labelSelector),
  ];
  return { ...(fieldSelector && { fieldSelector }), ...(labelSelector && { labelSelector }) };
}

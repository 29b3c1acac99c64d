/** Field selectors: `metadata.name=web,status.phase!=Running`. */
import { BadRequestError } from '../errors.js';

export interface FieldRequirement {
  readonly field: string;
  readonly equal: boolean;
  readonly value: string;
}

/** Splits at unescaped commas, and sorts the terms as Kubernetes does. */
function termsOf(text: string): string[] {
  const terms: string[] = [];
  let start = 0;
  for (let i = 0; i < text.length; i++) {
    if (text[i] === '\\') i++;
    else if (text[i] === ',') {
      terms.push(text.slice(start, i));
      start = i + 1;
    }
  }
  terms.push(text.slice(start));
  return terms.filter((term) => term !== '').sort();
}

function unescapeValue(value: string): string {
  let result = '';
  for (let i = 0; i < value.length; i++) {
    const character = value[i] as string;
    if (character === '\\') {
      const next = value[++i];
      if (next === undefined || !'\\,='.includes(next))
        throw new BadRequestError(`invalid field selector: invalid escape sequence: \\${next ?? ''}`);
      result += next;
    } else if (character === '=' || character === ',') {
      const code = character.charCodeAt(0); // Go shows the number.
      throw new BadRequestError(`invalid field selector: unescaped character in value: ${code}`);
    } else {
      result += character;
    }
  }
  return result;
}

/** Nothing is escaped before the operator. */
const TERM = /^(.*?)(!=|==|=)(.*)/s;

/** Throws BadRequestError for a malformed selector. Does not check field names. */
export function parseFieldSelector(text: string): FieldRequirement[] {
  const requirements = termsOf(text).map((term) => {
    const match = TERM.exec(term);
    if (!match) throw new BadRequestError(`invalid selector: '${text}'; can't understand '${term}'`);
    const [, field = '', operator, value = ''] = match;
    return { field, equal: operator !== '!=', value: unescapeValue(value) };
  });
  return requirements.filter(({ field, value }) => field !== '' || value !== '');
}

/**
 * Throws BadRequestError unless every field is selectable. metadata.name and metadata.namespace always are; for
 * built-in types with no other selectable fields, the message says so.
 */
export function checkSelectableFields(
  requirements: readonly FieldRequirement[],
  selectable: Readonly<Record<string, unknown>>,
  isCustom = false,
): void {
  for (const { field } of requirements) {
    if (field === 'metadata.name' || field === 'metadata.namespace' || Object.hasOwn(selectable, field)) continue;
    if (isCustom || Object.keys(selectable).length > 0)
      throw new BadRequestError(`field label not supported: ${field}`);
    const known = 'only "metadata.name", "metadata.namespace"';
    throw new BadRequestError(`${JSON.stringify(field)} is not a known field selector: ${known}`);
  }
}

/** Whether the fields satisfy all requirements. An absent field counts as the empty string. */
export function matchesFields(
  requirements: readonly FieldRequirement[],
  fields: Readonly<Record<string, string | undefined>>,
): boolean {
  return requirements.every(({ field, equal, value }) => ((fields[field] ?? '') === value) === equal);
}

/** Returns the value that `field` must equal, if the selector requires one. */
export function exactFieldValue(requirements: readonly FieldRequirement[], field: string): string | undefined {
  return requirements.find((requirement) => requirement.field === field && requirement.equal)?.value;
}

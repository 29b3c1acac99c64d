/** The fields of a custom resource that field selectors can use. */
import type { KindDefinition } from '../kinds/kind.js';
import type { DefinitionVersion } from './definition.js';
import { valuesAt } from './json-path.js';
import { parseJsonPath } from './json-path-parser.js';

export function selectableFieldsOf(
  fields: DefinitionVersion['selectableFields'] = [],
): KindDefinition['selectableFields'] {
  const entries = fields.map(({ jsonPath }) => {
    const path = parseJsonPath(jsonPath) ?? [];
    const textOf = (object: unknown): string => {
      const [value] = valuesAt(object, path) ?? [];
      return value === undefined || value === null ? '' : String(value as string | number | boolean);
    };
    return [jsonPath.replace(/^\./, ''), textOf] as const;
  });
  return Object.fromEntries(entries);
}

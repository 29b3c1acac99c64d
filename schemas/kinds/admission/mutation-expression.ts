/** Compiles the expressions of mutating policies, which evaluate to a partial object or to JSON patch operations. */
import type { IMutation } from '../../api/admissionregistration-v1.js';
import type { ObjectTypes } from '../../cel/check/checker.js';
import { DYN, listOf, objectType, STRING } from '../../cel/types/type.js';
import { type Compiled, compileTyped } from './admission-expression.js';
import type { PolicyVariables } from './policy-variables.js';

/** `Object.spec` is the type of the field `spec`. Field names are checked only when the mutation is applied. */
const partType = (name: string) => objectType(name, () => DYN);

const PATCH_FIELDS = new Map([
  ['op', STRING],
  ['path', STRING],
  ['from', STRING],
  ['value', DYN],
]);

const OBJECT = partType('Object');
const PATCH = objectType('JSONPatch', (name) => PATCH_FIELDS.get(name));

const objectTypes: ObjectTypes = (name) => {
  if (name === PATCH.name) return PATCH;
  return name === OBJECT.name || name.startsWith(`${OBJECT.name}.`) ? partType(name) : undefined;
};

export const mutationText = ({ patchType, jsonPatch, applyConfiguration }: IMutation): string =>
  ((patchType === 'JSONPatch' ? jsonPatch : applyConfiguration)?.expression ?? '').trim();

export function compileMutation(mutation: IMutation, { known }: PolicyVariables): Compiled {
  const result = mutation.patchType === 'JSONPatch' ? listOf(PATCH) : OBJECT;
  return compileTyped(mutationText(mutation), known, [result], objectTypes);
}

/** A field that anyOf, oneOf, allOf or not constrains must also be declared outside of them. */
import type { Errors } from '../kinds/pod/pod-field-rules.js';
import type { Path } from '../kinds/pod/pod-path.js';
import { required } from '../meta/field-errors.js';
import type { JsonSchema } from './definition.js';

/** `rules`, located at `rulesPath`, constrain the value that `structure` describes. */
export function checkCompleteness(
  errors: Errors,
  rules: JsonSchema,
  structure: JsonSchema,
  path: Path,
  rulesPath: Path,
): void {
  const { not, allOf = [], anyOf = [], oneOf = [] } = rules;
  if (not) checkFields(errors, not, structure, path, rulesPath.child('not'));
  for (const [keyword, all] of Object.entries({ allOf, anyOf, oneOf })) {
    all.forEach((subschema, at) => checkFields(errors, subschema, structure, path, rulesPath.child(keyword).index(at)));
  }
}

function checkFields(errors: Errors, rules: JsonSchema, structure: JsonSchema, path: Path, rulesPath: Path): void {
  checkCompleteness(errors, rules, structure, path, rulesPath);
  const check = (inner: JsonSchema, known: JsonSchema | undefined, at: Path, rulesAt: Path) => {
    if (known) checkFields(errors, inner, known, at, rulesAt);
    else errors.push(required(at, `because it is defined in ${rulesAt}`));
  };
  if (rules.items) check(rules.items, structure.items, path.child('items'), rulesPath.child('items'));
  for (const [name, inner] of Object.entries(rules.properties ?? {})) {
    const known = Object.hasOwn(structure.properties ?? {}, name) ? structure.properties![name] : undefined;
    check(inner, known, path.child('properties').key(name), rulesPath.child('properties').key(name));
  }
}

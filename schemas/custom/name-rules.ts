/** Validates the names in a CRD. */
import type { Errors } from '../kinds/pod/pod-field-rules.js';
import type { Path } from '../kinds/pod/pod-path.js';
import { invalid, required } from '../meta/field-errors.js';
import { dns1035Label } from '../meta/names.js';
import type { DefinitionNames } from './definition.js';

/** Empty names are accepted here, because `status.acceptedNames` may lack them. */
export function checkNames(errors: Errors, names: Partial<DefinitionNames>, path: Path): void {
  const check = (at: Path, name: string, prefix = '') => {
    const messages = name === '' ? [] : dns1035Label(prefix === '' ? name : name.toLowerCase());
    if (messages.length > 0) errors.push(invalid(at, name, prefix + messages.join(',')));
  };
  const { plural = '', singular = '', kind = '', listKind = '', shortNames = [], categories = [] } = names;
  const mixed = 'may have mixed case, but should otherwise match: ';
  check(path.child('plural'), plural);
  check(path.child('singular'), singular);
  check(path.child('kind'), kind, mixed);
  check(path.child('listKind'), listKind, mixed);
  checkAll(errors, shortNames, path.child('shortNames'));
  if (kind !== '' && kind === listKind) {
    errors.push(invalid(path.child('listKind'), listKind, 'kind and listKind may not be the same'));
  }
  checkAll(errors, categories, path.child('categories'));
}

function checkAll(errors: Errors, names: readonly string[], path: Path): void {
  names.forEach((name, at) => {
    const messages = dns1035Label(name);
    if (messages.length > 0) errors.push(invalid(path.index(at), name, messages.join(',')));
  });
}

export function checkRequiredNames(errors: Errors, names: Partial<DefinitionNames>, path: Path): void {
  for (const name of ['plural', 'singular', 'kind', 'listKind'] as const) {
    if (!names[name]) errors.push(required(path.child(name)));
  }
}

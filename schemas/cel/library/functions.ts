import { addressFunctions } from './addresses.js';
import { authorizerFunctions } from './authorizers.js';
import { conversions } from './conversions.js';
import { formatFunctions } from './formats.js';
import { jsonPatchFunctions } from './json-patches.js';
import { listFunctions } from './lists.js';
import { operators } from './operators.js';
import { optionalFunctions } from './optionals.js';
import { type Definition, type Overload, overloadOf } from './overload.js';
import { quantityFunctions } from './quantities.js';
import { regexFunctions } from './regexes.js';
import { semverFunctions } from './semvers.js';
import { stringFunctions } from './strings.js';
import { timeFunctions } from './time.js';
import { urlFunctions } from './urls.js';

/** All function libraries of Kubernetes 1.37. */
const tables: readonly (readonly Definition[])[] = [
  operators,
  conversions,
  timeFunctions,
  stringFunctions,
  regexFunctions,
  listFunctions,
  optionalFunctions,
  urlFunctions,
  quantityFunctions,
  addressFunctions,
  formatFunctions,
  semverFunctions,
  authorizerFunctions,
  jsonPatchFunctions,
];

let known: Map<string, Overload[]> | undefined;

/** Parses the signatures on first use, so a server that evaluates no CEL never does. */
export function overloadsOf(name: string): readonly Overload[] | undefined {
  known ??= Map.groupBy(tables.flat().map(overloadOf), (overload) => overload.name);
  return known.get(name);
}

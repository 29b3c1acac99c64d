/** Compiles an admission policy's named variables, which later expressions can refer to. */
import type { IVariable } from '../../api/admissionregistration-v1.js';
import type { Declared } from '../../cel/types/declared.js';
import { type CelType, DYN, objectType } from '../../cel/types/type.js';
import { type Compiled, compileTyped } from './admission-expression.js';
import { declared, VARIABLES } from './admission-variables.js';

export interface PolicyVariables {
  /** The variables available to the policy's expressions. Values are passed in this order. */
  readonly known: ReadonlyMap<string, Declared>;
  /** By name, in the policy's order. Each variable can refer to earlier ones. */
  readonly compiled: ReadonlyMap<string, Compiled>;
}

/** The result types that a variable retains. Any other result type becomes dynamic. */
const STATIC_KINDS: ReadonlySet<string> = new Set(
  'bool bytes double duration int null string timestamp uint list map'.split(' '),
);

const variableType = (type: CelType): CelType => (STATIC_KINDS.has(type.kind) ? type : DYN);

/** The last argument gives the types of the object and parameters, if known. Otherwise they are dynamic. */
export function compileVariables(
  variables: readonly Partial<IVariable>[] = [],
  hasParams: boolean,
  { object = DYN, params = DYN }: { readonly object?: CelType; readonly params?: CelType } = {},
): PolicyVariables {
  const types = new Map<string, CelType>();
  const compiled = new Map<string, Compiled>();
  const all = objectType('kubernetes.variables', (name) => types.get(name));
  const known = new Map([
    ...VARIABLES,
    ['object', declared(object)],
    ['oldObject', declared(object)],
    ...(hasParams ? ([['params', declared(params)]] as const) : []),
    ['variables', declared(all)],
  ]);
  for (const { name = '', expression = '' } of variables) {
    const result = compileTyped(expression, known);
    compiled.set(name, result);
    types.set(name, 'expression' in result ? variableType(result.expression.type) : DYN);
  }
  return { known, compiled };
}

/** The variables available to a message expression, which must not perform authorization checks. */
export function withoutAuthorizer(known: PolicyVariables['known']): PolicyVariables['known'] {
  return new Map([...known].filter(([name]) => name !== 'authorizer'));
}

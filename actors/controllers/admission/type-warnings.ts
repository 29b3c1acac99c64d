/** Type-checks the expressions of a ValidatingAdmissionPolicy against the kinds that its rules match. */
import type {
  IExpressionWarning,
  INamedRuleWithOperations,
  IValidatingAdmissionPolicySpec,
} from '../../../schemas/api/admissionregistration-v1.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import { compileExpression } from '../../../schemas/cel/compile-expression.js';
import { typeOfObjects } from '../../../schemas/kinds/admission/object-type.js';
import { compileVariables, type PolicyVariables } from '../../../schemas/kinds/admission/policy-variables.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import { apiVersionOf } from '../../../schemas/meta/group-version.js';

const TYPES_MAX = 10;

export function typeWarnings(spec: IValidatingAdmissionPolicySpec, kinds: KindCatalog): IExpressionWarning[] {
  const { variables, paramKind, validations = [] } = spec;
  const params =
    paramKind &&
    kinds.kinds.find((kind) => kind.kind === paramKind.kind && apiVersionOf(kind) === paramKind.apiVersion);
  const checked = namedKinds(spec, kinds).map((kind) => {
    const types = { object: typeOfObjects(kind), ...(params && { params: typeOfObjects(params) }) };
    return { kind, variables: compileVariables(variables, paramKind !== undefined, types) };
  });
  const warningsOf = (fieldRef: string, text: string | undefined): IExpressionWarning[] => {
    const found = text ? checked.flatMap((kind) => issuesOf(text, kind)) : [];
    return found.length === 0 ? [] : [{ fieldRef, warning: found.join('\n') }];
  };
  return validations.flatMap(({ expression, messageExpression }, i) => [
    ...warningsOf(`spec.validations[${i}].expression`, expression),
    ...warningsOf(`spec.validations[${i}].messageExpression`, messageExpression),
  ]);
}

function issuesOf(text: string, { kind, variables }: { kind: KindDefinition; variables: PolicyVariables }): string[] {
  const compiled = compileExpression(text, variables.known);
  // A constant expression that fails to evaluate is not a type error.
  if (!('errors' in compiled) || !compiled.errors.startsWith('ERROR: ')) return [];
  return [`${kind.group}/${kind.version}, Kind=${kind.kind}: ${compiled.errors}\n`];
}

/** Returns the kinds that the rules name explicitly, at most `TYPES_MAX`. Wildcards are ignored. */
function namedKinds({ matchConstraints }: IValidatingAdmissionPolicySpec, kinds: KindCatalog): KindDefinition[] {
  const found = new Set<KindDefinition>();
  for (const rule of matchConstraints?.resourceRules ?? [])
    for (const [group, version, plural] of resourcesOf(rule)) {
      const kind = kinds.byResource(group, version, plural);
      if (kind && found.size < TYPES_MAX) found.add(kind);
    }
  return [...found].sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1));
}

const nameOf = ({ group, version, kind }: KindDefinition): string => `${group}\0${version}\0${kind}`;

function* resourcesOf(rule: INamedRuleWithOperations): Generator<readonly [string, string, string]> {
  const { apiGroups = [], apiVersions = [], resources = [] } = rule;
  for (const group of apiGroups)
    for (const version of apiVersions) for (const plural of resources) yield [group, version, plural];
}

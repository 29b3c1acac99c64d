/** The parts that validating and mutating admission policies share: match constraints, parameters and variables. */
import type {
  IMutatingAdmissionPolicySpec,
  IParamKind,
  IValidatingAdmissionPolicySpec,
  IVariable,
} from '../../api/admissionregistration-v1.js';
import { invalid, required } from '../../meta/field-errors.js';
import { dns1035Label, dns1123Subdomain } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import {
  checkMatchConditions,
  checkMatchResources,
  defaultMatchResources,
  FAILURE_POLICIES,
} from './admission-rules.js';
import { checkCompiled, type Compiled } from './admission-expression.js';
import { isCelIdentifier } from './cel-expressions.js';
import { checkEnum, type Errors } from '../pod/pod-field-rules.js';
import { type Path, SPEC } from '../pod/pod-path.js';
import { compileVariables, type PolicyVariables } from './policy-variables.js';
import { ADMISSION_GROUP } from './webhook-configuration.js';

type PolicySpec = Partial<IValidatingAdmissionPolicySpec & IMutatingAdmissionPolicySpec>;

export const policyBasics = {
  group: ADMISSION_GROUP,
  version: 'v1',
  categories: ['api-extensions'],
  namespaced: false,
  hasGeneration: true,
  requiresResourceVersionOnUpdate: true,
};

export function defaultPolicy(policy: KubeObject & { spec?: PolicySpec }): void {
  policy.spec ??= {};
  policy.spec.failurePolicy ??= 'Fail';
  defaultMatchResources(policy.spec.matchConstraints);
}

export const paramKindCell = ({ paramKind }: PolicySpec): string =>
  paramKind ? `${paramKind.apiVersion}/${paramKind.kind}` : '<unset>';

function checkApiVersion(errors: Errors, path: Path, apiVersion: string): void {
  if (apiVersion === '') return void errors.push(required(path));
  const [version = '', group = '', ...more] = apiVersion.split('/').reverse();
  if (more.length > 0)
    return void errors.push(invalid(path, apiVersion, `unexpected GroupVersion string: ${apiVersion}`));
  const ofGroup = group ? dns1123Subdomain(group) : [];
  if (ofGroup.length > 0) errors.push(invalid(path, group, ofGroup.join(',')));
  const ofVersion = version ? dns1035Label(version) : [];
  if (!version) errors.push(invalid(path, apiVersion, 'version must be specified'));
  else if (ofVersion.length > 0) errors.push(invalid(path, version, ofVersion.join(',')));
}

function checkParamKind(errors: Errors, path: Path, { apiVersion = '', kind = '' }: IParamKind): void {
  checkApiVersion(errors, path.child('apiVersion'), apiVersion);
  if (!kind) return void errors.push(required(path.child('kind')));
  const messages = dns1035Label(kind.toLowerCase());
  if (messages.length === 0) return;
  const reason = `may have mixed case, but should otherwise match: ${messages.join(',')}`;
  errors.push(invalid(path.child('kind'), kind, reason));
}

/** Validates the part of the spec before the match conditions. Defaults must have been applied. */
export function checkConstraints(errors: Errors, { failurePolicy, paramKind, matchConstraints }: PolicySpec): void {
  checkEnum(errors, SPEC, 'failurePolicy', failurePolicy, FAILURE_POLICIES);
  if (paramKind) checkParamKind(errors, SPEC.child('paramKind'), paramKind);
  const path = SPEC.child('matchConstraints');
  if (!matchConstraints) return void errors.push(required(path));
  checkMatchResources(errors, path, matchConstraints);
  if (!matchConstraints.resourceRules?.length) errors.push(required(path.child('resourceRules')));
}

function checkVariable(
  errors: Errors,
  path: Path,
  { name = '', expression }: Partial<IVariable>,
  { compiled }: PolicyVariables,
): void {
  if (name.trim() === '') errors.push(required(path.child('name'), 'name is not specified'));
  else if (!isCelIdentifier(name)) errors.push(invalid(path.child('name'), name, 'must be a valid CEL identifier'));
  checkRequiredExpression(errors, path.child('expression'), expression, () => compiled.get(name)!);
}

/** Validates a required expression. */
export function checkRequiredExpression(errors: Errors, path: Path, text = '', compile: () => Compiled): void {
  if (text.trim() === '') errors.push(required(path, 'expression is not specified'));
  else checkCompiled(errors, path, text, compile());
}

/** Returns the compiled variables, which later expressions can refer to. */
export function checkConditionsAndVariables(
  errors: Errors,
  { paramKind, matchConditions, variables = [] }: PolicySpec,
): PolicyVariables {
  checkMatchConditions(errors, SPEC.child('matchConditions'), matchConditions, paramKind !== undefined);
  const all = compileVariables(variables, paramKind !== undefined);
  variables.forEach((variable, i) => {
    checkVariable(errors, SPEC.child('variables').index(i), variable, all);
  });
  return all;
}

/** Warnings about pod and template settings that are valid but probably unintended. */
import type { IContainer, IEnvVar, IPodSpec, IResourceRequirements } from '../../api/core-v1.js';
import { dns1123Label } from '../../meta/names.js';
import { milliOf, findQuantityError } from '../../meta/quantity.js';
import type { Input, PodInput } from '../input.js';
import { ipWarnings } from '../networking/ip-rules.js';
import { SECCOMP_CONTAINER, SECCOMP_POD } from './pod-annotations.js';
import { type Path, SPEC } from './pod-path.js';
import { placementWarnings } from './pod-placement-warnings.js';
import { portWarnings } from './pod-port-warnings.js';
import { unsupportedFieldWarnings } from './pod-unsupported-fields.js';
import { volumeWarnings } from './pod-volume-warnings.js';
import { eachContainer } from './pod-windows.js';

/** For each annotation that no longer works, the version that ended it and the field that replaced it. */
const REMOVED_ANNOTATIONS: ReadonlyMap<string, readonly [since: string, field: string]> = new Map([
  ['scheduler.alpha.kubernetes.io/critical-pod', ['v1.16', 'priorityClassName']],
  ['security.alpha.kubernetes.io/sysctls', ['v1.11', 'sysctls']],
  ['security.alpha.kubernetes.io/unsafe-sysctls', ['v1.11', 'sysctls']],
]);

const extendsEarlier = (value: string, reference: string): boolean => value.includes(reference) && value !== reference;

function warnEnv(warnings: string[], path: Path, env: readonly Input<IEnvVar>[]): void {
  const names = new Set<string | undefined>();
  env.forEach(({ name, value = '' }, i) => {
    if (names.has(name) && !extendsEarlier(value, `$(${name})`)) {
      const text = `hides previous definition of ${JSON.stringify(name)}, which may be dropped when using apply`;
      warnings.push(`${path.child('env').index(i)}: ${text}`);
    }
    names.add(name);
  });
}

function warnFractions(warnings: string[], path: Path, amounts: IResourceRequirements['limits']): void {
  for (const name of ['memory', 'ephemeral-storage']) {
    const quantity = amounts?.[name];
    if (quantity === undefined || findQuantityError(quantity) || milliOf(quantity) % 1000 === 0) continue;
    const shown = JSON.stringify(String(quantity));
    warnings.push(`${path.key(name)}: fractional byte value ${shown} is invalid, must be an integer`);
  }
}

function warnContainer(warnings: string[], path: Path, { env, resources }: Input<IContainer>): void {
  if (env && env.length > 1) warnEnv(warnings, path, env);
  for (const which of ['limits', 'requests'] as const)
    if (resources?.[which]) warnFractions(warnings, path.child('resources').child(which), resources[which]);
}

function warnDuplicates<Field extends string>(
  warnings: string[],
  path: Path,
  items: readonly Partial<Record<Field, string>>[],
  field: Field,
): void {
  const seen = new Set<string>();
  items.forEach((item, i) => {
    const value = item[field] ?? '';
    if (seen.has(value)) warnings.push(`${path.index(i).child(field)}: duplicate ${field} ${JSON.stringify(value)}`);
    seen.add(value);
  });
}

function warnSecrets(warnings: string[], path: Path, secrets: readonly { name?: string }[]): void {
  warnDuplicates(warnings, path, secrets, 'name');
  secrets.forEach(({ name = '' }, i) => {
    if (!name) warnings.push(`${path.index(i).child('name')}: invalid empty name ""`);
  });
}

function warnAddresses(warnings: string[], path: Path, { hostAliases, dnsConfig }: Input<IPodSpec>): void {
  if (hostAliases) warnDuplicates(warnings, path.child('hostAliases'), hostAliases, 'ip');
  dnsConfig?.nameservers?.forEach(
    (ip, i) => void warnings.push(...ipWarnings(`${path}.dnsConfig.nameservers[${i}]`, ip)),
  );
  hostAliases?.forEach(({ ip = '' }, i) => void warnings.push(...ipWarnings(`${path}.hostAliases[${i}].ip`, ip)));
}

/** Warnings about the PodSpec at `path`, which is `spec` or `spec.template.spec`. */
export function podSpecWarnings(path: Path, spec: Input<IPodSpec> | undefined): string[] {
  if (!spec) return [];
  const warnings = placementWarnings(path, spec);
  spec.volumes?.forEach((volume, i) => void warnings.push(...volumeWarnings(path.child('volumes').index(i), volume)));
  if (spec.imagePullSecrets) warnSecrets(warnings, path.child('imagePullSecrets'), spec.imagePullSecrets);
  if (spec.overhead) warnFractions(warnings, path.child('overhead'), spec.overhead);
  eachContainer(spec, path, (container, at) => warnContainer(warnings, at, container));
  warnings.push(...portWarnings(path, spec));
  if ((spec.terminationGracePeriodSeconds ?? 0) < 0) {
    const text = 'must be >= 0; negative values are invalid and will be treated as 1';
    warnings.push(`${path.child('terminationGracePeriodSeconds')}: ${text}`);
  }
  warnAddresses(warnings, path, spec);
  return warnings;
}

/** True of every annotation that no longer works. */
const isAlphaKey = (key: string): boolean => key.includes('.alpha.kubernetes.io/');

/** `prefix` is the path of a template with a final dot, or '' for a pod. */
export function annotationWarnings(
  prefix: string,
  annotations: object | undefined,
  spec: Input<IPodSpec> = {},
): string[] {
  if (!annotations || !Object.keys(annotations).some(isAlphaKey)) return [];
  const removed = new Map(REMOVED_ANNOTATIONS);
  if (!spec.securityContext?.seccompProfile) removed.set(SECCOMP_POD, ['v1.27', 'seccompProfile']);
  eachContainer(spec, SPEC, ({ name, securityContext }) => {
    if (!securityContext?.seccompProfile) removed.set(SECCOMP_CONTAINER + name, ['v1.27', 'seccompProfile']);
  });
  return [...removed]
    .filter(([key]) => Object.hasOwn(annotations, key))
    .map(([key, [since, field]]) => {
      return `${prefix}metadata.annotations[${key}]: non-functional in ${since}+; use the "${field}" field instead`;
    });
}

const warnedPathOf = (warning: string): string => warning.split(/:? /, 1)[0]!;

/** Leaves out the warnings about a field that `given` already has one about. */
export const withoutRepeatedPaths = (warnings: readonly string[], given: readonly string[]): string[] =>
  warnings.filter((warning) => !given.some((other) => warnedPathOf(other) === warnedPathOf(warning)));

/** An update can change almost none of these settings, so Kubernetes' warnings are not repeated for it. */
export function podWarnings(pod: PodInput, previous?: PodInput): string[] {
  if (previous) return unsupportedFieldWarnings(pod);
  const ofAnnotations = annotationWarnings('', pod.metadata.annotations, pod.spec);
  const warnings = [
    ...ofAnnotations,
    ...podSpecWarnings(SPEC, pod.spec),
    ...withoutRepeatedPaths(unsupportedFieldWarnings(pod), ofAnnotations),
  ];
  const messages = dns1123Label(pod.metadata.name);
  if (messages.length === 0) return warnings;
  const text =
    "this is used in the Pod's hostname, which can result in surprising behavior; a DNS label is recommended";
  return [`metadata.name: ${text}: [${messages.join(' ')}]`, ...warnings];
}

export const podStatusWarnings = ({ status }: PodInput): string[] =>
  (['podIPs', 'hostIPs'] as const).flatMap((field) =>
    (status?.[field] ?? []).flatMap(({ ip = '' }, i) =>
      ip.includes(':') ? ipWarnings(`status.${field}[${i}].ip`, ip) : [],
    ),
  );

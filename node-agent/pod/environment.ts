/**
 * Builds a container's environment from Service variables, envFrom, env, `$(VAR)` references and pod fields, with the
 * kubelet's order and precedence.
 */
import type { ConfigMap, Container, Pod, Secret } from '../../schemas/meta/object.js';
import { expand } from '../../schemas/kinds/pod/expansion.js';
import { type ApiService, apiVariables } from './service-variables.js';
import { readEnvFileVariable } from './env-file.js';
import { agentLimits } from '../agent-limits.js';
import { SizeBudget } from '../size-budget.js';
import { ONE_OFF_OF } from '../../schemas/stacks/one-off.js';
import { stackOf } from '../../schemas/stacks/stack-labels.js';

/** Supplies the values that are not literal in the container's spec. */
export interface EnvironmentSources {
  configMap(name: string): Promise<ConfigMap | undefined>;
  secret(name: string): Promise<Secret | undefined>;
  /** Reads a file in a volume. Throws Error if it is unreadable. */
  file(volume: string, path: string): Promise<string>;
  /** Throws Error for an unsupported field. */
  fieldRef(fieldPath: string): string;
  resourceFieldRef(ref: { containerName?: string; resource: string; divisor?: string | number }): string;
  /** The API's in-cluster address, if it has one. */
  readonly apiService: ApiService | undefined;
  /** The variables for other Services (service links). */
  readonly links?: ReadonlyMap<string, string>;
}

/** Something that the container references is missing. Reported as CreateContainerConfigError with this message. */
export class ContainerConfigError extends Error {
  override readonly name = 'ContainerConfigError';
}

/** What a variable costs besides its text. */
const VARIABLE_BYTES = 32;

/** Throws ContainerConfigError. */
export async function environmentOf(
  pod: Pod,
  container: Container,
  sources: EnvironmentSources,
): Promise<Map<string, string>> {
  const variables = new Map<string, string>();
  const budget = new SizeBudget(agentLimits.expandedBytesMax, 'the environment', ContainerConfigError);
  for (const source of container.envFrom ?? []) {
    const prefix = source.prefix ?? '';
    for (const [key, value] of await readEnvFrom(source, sources)) {
      budget.spend(VARIABLE_BYTES + prefix.length + key.length + value.length);
      variables.set(prefix + key, value);
    }
  }
  // Applications take these variables for a sign that they can use the API, for which a stack's pod has no token.
  const hidesApi =
    (stackOf(pod) ?? pod.metadata.labels?.[ONE_OFF_OF]) !== undefined &&
    pod.spec.automountServiceAccountToken === false &&
    pod.spec.enableServiceLinks === false;
  const services = new Map([...(sources.links ?? []), ...apiVariables(hidesApi ? undefined : sources.apiService)]);
  const lookUp = (name: string) => budget.count(variables.get(name) ?? services.get(name));
  for (const variable of container.env ?? []) {
    const value = variable.valueFrom
      ? budget.count(await valueOf(pod, variable, sources))
      : expand(variable.value ?? '', lookUp);
    if (value !== undefined) variables.set(variable.name, value);
  }
  for (const [name, value] of services) if (!variables.has(name)) variables.set(name, value);
  return variables;
}

type EnvFrom = NonNullable<Container['envFrom']>[number];
type EnvVar = NonNullable<Container['env']>[number];

async function readEnvFrom(source: EnvFrom, sources: EnvironmentSources): Promise<Iterable<[string, string]>> {
  if (source.configMapRef) {
    const { name = '', optional } = source.configMapRef;
    const map = await sources.configMap(name);
    if (!map && !optional) throw missing('configmap', name);
    return Object.entries(map?.data ?? {}).sort(byKey);
  }
  if (source.secretRef) {
    const { name = '', optional } = source.secretRef;
    const secret = await sources.secret(name);
    if (!secret && !optional) throw missing('secret', name);
    return Object.entries(secret?.data ?? {})
      .sort(byKey)
      .map(([key, value]) => [key, decoded(value)]);
  }
  return [];
}

async function valueOf(pod: Pod, variable: EnvVar, sources: EnvironmentSources): Promise<string | undefined> {
  const from = variable.valueFrom!;
  if (from.fieldRef) return withConfigError(() => sources.fieldRef(from.fieldRef!.fieldPath));
  if (from.resourceFieldRef)
    return withConfigError(() => sources.resourceFieldRef(from.resourceFieldRef as { resource: string }));
  if (from.configMapKeyRef) {
    const { name = '', key, optional } = from.configMapKeyRef;
    const map = await sources.configMap(name);
    if (!map) return optional ? undefined : fail(missing('configmap', name));
    const value = map.data?.[key];
    if (value !== undefined || optional) return value;
    throw new ContainerConfigError(`couldn't find key ${key} in ConfigMap ${pod.metadata.namespace}/${name}`);
  }
  if (from.secretKeyRef) {
    const { name = '', key, optional } = from.secretKeyRef;
    const secret = await sources.secret(name);
    if (!secret) return optional ? undefined : fail(missing('secret', name));
    const value = secret.data?.[key];
    if (value !== undefined) return decoded(value);
    if (optional) return undefined;
    throw new ContainerConfigError(`couldn't find key ${key} in Secret ${pod.metadata.namespace}/${name}`);
  }
  if (from.fileKeyRef) return valueInFile(from.fileKeyRef, sources);
  throw new ContainerConfigError(
    `environment variable ${variable.name} uses valueFrom source ${Object.keys(from).join(', ')}, which this node does not support`,
  );
}

type FileKey = NonNullable<NonNullable<EnvVar['valueFrom']>['fileKeyRef']>;

/** An empty value counts as missing. */
async function valueInFile(
  { volumeName, path, key, optional }: FileKey,
  sources: EnvironmentSources,
): Promise<string | undefined> {
  const text = sources.file(volumeName, path);
  const value = await text
    .then((found) => readEnvFileVariable(found, key))
    .catch(({ message }: Error) => {
      throw new ContainerConfigError(`couldn't parse env file: ${message}`);
    });
  if (value !== '') return value;
  if (optional) return undefined;
  throw new ContainerConfigError(`environment variable key "${key}" not found in file "${path}"`);
}

const missing = (kind: string, name: string) => new ContainerConfigError(`${kind} "${name}" not found`);
const decoded = (base64: string): string => Buffer.from(base64, 'base64').toString();
const byKey = ([a]: [string, string], [b]: [string, string]): number => (a < b ? -1 : a > b ? 1 : 0);

function fail(error: Error): never {
  throw error;
}

function withConfigError(value: () => string): string {
  try {
    return value();
  } catch (error) {
    throw new ContainerConfigError((error as Error).message);
  }
}

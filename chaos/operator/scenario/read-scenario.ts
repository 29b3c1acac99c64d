/** Reads a scenario and its manifests. Each function throws a one-line Error. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { ApiObject } from '../../../client/session.js';
import { decodeText } from '../../../schemas/encoding/yaml/decode-text.js';
import { readSettings } from '../../../schemas/encoding/yaml/read-settings.js';
import { isJsonObject } from '../../../schemas/patch/json-value.js';
import { pathsOf, readManifests } from '../../../server/process/read-manifests.js';
import { readDefinitions } from '../../test-cluster/read-definitions.js';
import { duration, list, readMapping, readNamespace, text } from '../../plan-fields.js';
import { parseCheck, type SteadyStateCheck } from '../../steady-state/parse-checks.js';
import { lineOfError } from './line-of-error.js';
import { DEFAULT_TIMES, type IgnoreRule, type Scenario, START, type Step, type Target } from './scenario.js';

const FILE_BYTES_MAX = 2 ** 20;
const STEPS_MAX = 50;
const TIME_MS_MAX = 10 * 60_000;
const KUSTOMIZE_FILE = /^kustomiz(ation|econfig)\./i;

export async function readScenario(file: string): Promise<Scenario> {
  const stat = statSync(file, { throwIfNoEntry: false });
  if (!stat?.isFile()) throw new Error(`${file} ${stat ? 'is not a file' : 'does not exist'}`);
  if (stat.size > FILE_BYTES_MAX) throw new Error(`${file} is larger than 1 MiB`);
  const bytes = readFileSync(file);
  try {
    return await parseScenario(readSettings(bytes) ?? {}, path.dirname(file));
  } catch (error) {
    const { message } = error as Error;
    const line = message.startsWith('yaml:') ? undefined : lineOfError(decodeText(bytes), message);
    throw new Error(`${file}${line ? `:${line}` : ''}: ${message}`, { cause: error });
  }
}

/** Creates the sample's objects, and deletes them. */
export async function sampleScenario(crds: readonly string[], sample: string): Promise<Scenario> {
  const objects = await readObjects(sample, '--sample');
  const targets = objects.map(({ apiVersion, kind, metadata: { name, namespace } }): Target => {
    const group = apiVersion.includes('/') ? `.${apiVersion.split('/')[0]}` : '';
    return { type: kind + group, name, namespace };
  });
  const steps: Step[] = [
    START,
    { title: `apply ${path.basename(sample)}`, action: { kind: 'apply', objects }, until: [] },
    { title: `delete ${path.basename(sample)}`, action: { kind: 'delete', targets }, until: [] },
  ];
  const setup = readDefinitions(crds).map(({ object }) => object);
  return { directory: path.dirname(sample), setup, env: {}, steps, ignore: [], ...DEFAULT_TIMES };
}

async function parseScenario(value: unknown, directory: string): Promise<Scenario> {
  const fields = readMapping(value, 'the scenario', ['setup', 'env', 'steps', 'ignore', 'quiet', 'recovery']);
  const [setup, steps] = [[] as ApiObject[], [START]];
  for (const [i, name] of list(fields['setup'], 'setup').entries())
    setup.push(...(await readObjects(path.resolve(directory, text(name, `setup[${i}]`)), `setup[${i}]`)));
  const entries = list(fields['steps'], 'steps');
  if (entries.length === 0 || entries.length > STEPS_MAX)
    throw new Error(`steps must have 1 to ${STEPS_MAX} steps, e.g. - apply: sample.yaml`);
  for (const [i, entry] of entries.entries()) steps.push(await parseStep(entry, `steps[${i}]`, directory));
  const timeOf = (name: string, byDefault: number): number =>
    fields[name] === undefined ? byDefault : duration(fields[name], name, TIME_MS_MAX);
  return {
    directory,
    setup,
    env: parseEnvironment(fields['env'] ?? {}),
    steps,
    ignore: list(fields['ignore'], 'ignore').map((rule, i) => parseIgnoreRule(rule, `ignore[${i}]`)),
    quietMs: timeOf('quiet', DEFAULT_TIMES.quietMs),
    recoveryMs: timeOf('recovery', DEFAULT_TIMES.recoveryMs),
  };
}

async function parseStep(value: unknown, where: string, directory: string): Promise<Step> {
  const isDelete = isJsonObject(value) && 'delete' in value;
  const fields = readMapping(value, where, [...(isDelete ? ['delete', 'namespace'] : ['apply']), 'until', 'check']);
  const ending = {
    until: [fields['until'] ?? []].flat().map((entry) => parseUntil(entry, `${where}.until`)),
    check: fields['check'] === undefined ? undefined : text(fields['check'], `${where}.check`),
  };
  if (!isDelete) {
    const file = text(fields['apply'], `${where}.apply`);
    const objects = await readObjects(path.resolve(directory, file), `${where}.apply`);
    return { title: `apply ${file}`, action: { kind: 'apply', objects }, ...ending };
  }
  const [whole, type, name] = /^([\w.-]+)\/(\w[\w.:-]*)$/.exec(text(fields['delete'], `${where}.delete`)) ?? [];
  if (!type || !name) throw new Error(`${where}.delete must be TYPE/NAME, e.g. database/shop`);
  const targets = [{ type, name, namespace: readNamespace(fields['namespace'], `${where}.namespace`) }];
  return { title: `delete ${whole}`, action: { kind: 'delete', targets }, ...ending };
}

/** No container serves HTTP, and the scenario's `recovery` is the only tolerance. */
function parseUntil(value: unknown, where: string): SteadyStateCheck {
  return parseCheck(readMapping(value, where, ['condition', 'type', 'status', 'ready', 'atLeast', 'namespace']), where);
}

function parseEnvironment(value: unknown): Record<string, string> {
  if (!isJsonObject(value)) throw new Error('env must be a mapping of names to values');
  const entries = Object.entries(value).map(([name, given]): [string, string] => {
    if (typeof given !== 'string') throw new Error(`env.${name} must be a string; put it in quotes`);
    if (name === 'KUBECONFIG') throw new Error("env.KUBECONFIG is set to the temporary cluster's; remove it");
    return [name, given];
  });
  return Object.fromEntries(entries);
}

function parseIgnoreRule(value: unknown, where: string): IgnoreRule {
  const { kind, name, path: field } = readMapping(value, where, ['kind', 'name', 'path']);
  return {
    kind: text(kind, `${where}.kind`),
    name: name === undefined ? undefined : text(name, `${where}.name`),
    path: field === undefined ? '' : text(field, `${where}.path`).replace(/^\.?/, '.'),
  };
}

/** In a kubebuilder directory, it reads `bases/` instead of the kustomization. */
async function readObjects(fileOrDirectory: string, where: string): Promise<ApiObject[]> {
  try {
    const sources = [fileOrDirectory, ...[path.join(fileOrDirectory, 'bases')].filter((it) => existsSync(it))];
    const files = sources.flatMap(pathsOf).filter((file) => !KUSTOMIZE_FILE.test(path.basename(file)));
    const objects = await readManifests(files);
    if (objects.length === 0) throw new Error(`${fileOrDirectory} has no objects`);
    const unnamed = objects.find(({ metadata }) => !metadata.name);
    if (unnamed) throw new Error(`a ${unnamed.kind} in ${fileOrDirectory} has no metadata.name`);
    return objects;
  } catch (error) {
    throw new Error(`${where}: ${(error as Error).message.replace(/^error: /, '')}`, { cause: error });
  }
}

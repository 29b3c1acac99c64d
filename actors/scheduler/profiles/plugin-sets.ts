/** Determines a profile's enabled plugins by merging its `plugins` field with the defaults, as Kubernetes does. */
import { invalid } from '../../../schemas/meta/field-errors.js';
import { child, type FieldReader } from '../../../schemas/encoding/yaml/field-reader.js';
import {
  defaultSchedulerPlugins,
  defaultScores,
  type ExtensionPoint,
  extensionPoints,
  schedulerPlugins,
  removedPlugins,
} from './plugins.js';

interface PluginSet {
  /** Plugin name → weight, or 0 if none was given. */
  readonly enabled: ReadonlyMap<string, number>;
  readonly disabled: ReadonlySet<string>;
}

type SetName = ExtensionPoint | 'multiPoint';
export type PluginSets = ReadonlyMap<SetName, PluginSet>;

const setNames: readonly SetName[] = [...extensionPoints, 'multiPoint'];
const none: PluginSet = { enabled: new Map(), disabled: new Set() };
const VERSION = 'kubescheduler.config.k8s.io/v1';

export function readPluginSets(reader: FieldReader, value: unknown, path: string): PluginSets {
  const fields = reader.fields(value, path, setNames);
  return new Map(setNames.map((setName) => [setName, readSet(reader, fields[setName], child(path, setName), setName)]));
}

function readSet(reader: FieldReader, value: unknown, path: string, setName: SetName): PluginSet {
  const fields = reader.fields(value, path, ['enabled', 'disabled']);
  const enabled = new Map<string, number>();
  const disabled = new Set<string>();
  const kind = setName === 'multiPoint' ? 'plugin' : `${setName[0]!.toUpperCase()}${setName.slice(1)}Plugin`;
  for (const [i, entry] of reader.list(fields['enabled'], child(path, 'enabled')).entries()) {
    const at = `${child(path, 'enabled')}[${i}]`;
    const { name, weight } = readPlugin(reader, entry, at);
    const problem = validateEnabled(name, setName, kind, enabled);
    if (problem) reader.report(`${at}: ${problem}`);
    else enabled.set(name, weight);
  }
  for (const [i, entry] of reader.list(fields['disabled'], child(path, 'disabled')).entries()) {
    const at = `${child(path, 'disabled')}[${i}]`;
    const { name } = readPlugin(reader, entry, at);
    // Kubernetes ignores unknown names here, but a typo would leave the plugin enabled.
    if (name !== '*' && !schedulerPlugins.has(name) && !removedPlugins.has(name))
      reader.report(`${at}: ${kind} "${name}" does not exist`);
    disabled.add(name);
  }
  return { enabled, disabled };
}

const WEIGHT_MAX = 2 ** 31 - 1;

function readPlugin(reader: FieldReader, value: unknown, path: string): { name: string; weight: number } {
  const fields = reader.fields(value, path, ['name', 'weight']);
  const weight = reader.wholeNumber(fields['weight'], child(path, 'weight'));
  if (weight < 0 || weight > WEIGHT_MAX)
    reader.reject(invalid(child(path, 'weight'), weight, `not in valid range [1, ${WEIGHT_MAX}]`));
  return { name: reader.text(fields['name'], child(path, 'name')), weight };
}

function validateEnabled(
  name: string,
  setName: SetName,
  kind: string,
  enabled: ReadonlyMap<string, number>,
): string | undefined {
  if (removedPlugins.has(name))
    return `Invalid value: "${name}": was invalid in version "${VERSION}" (KubeSchedulerConfiguration is version "${VERSION}")`;
  const plugin = schedulerPlugins.get(name);
  if (!plugin) return `${kind} "${name}" does not exist`;
  if (plugin.isUnsupported) return `plugin "${name}" is not supported`;
  if (setName !== 'multiPoint' && !plugin.points.includes(setName))
    return `plugin "${name}" does not extend ${kind} plugin`;
  return enabled.has(name) ? `plugin "${name}" already registered as "${kind}"` : undefined;
}

/**
 * Returns the plugins enabled at an extension point with their weights, in Kubernetes' order. The point's own settings
 * override `multiPoint`, which overrides the defaults.
 */
export function enabledAt(point: ExtensionPoint, sets: PluginSets): ReadonlyMap<string, number> {
  const own = sets.get(point) ?? none;
  const enabled = new Map<string, number>();
  if (!own.disabled.has('*')) {
    for (const [name, weight] of enabledByMultiPoint(sets.get('multiPoint') ?? none)) {
      if (schedulerPlugins.get(name)?.points.includes(point) && !own.disabled.has(name)) enabled.set(name, weight);
    }
  }
  for (const [name, weight] of own.enabled) enabled.set(name, weight);
  return new Map(
    [...schedulerPlugins.keys()].flatMap((name) =>
      enabled.has(name) ? [[name, enabled.get(name) || 1] as const] : [],
    ),
  );
}

function enabledByMultiPoint({ enabled, disabled }: PluginSet): Map<string, number> {
  const all = new Map<string, number>();
  if (!disabled.has('*')) {
    for (const name of defaultSchedulerPlugins) if (!disabled.has(name)) all.set(name, defaultScores[name] ?? 0);
  }
  for (const [name, weight] of enabled) all.set(name, weight);
  return all;
}

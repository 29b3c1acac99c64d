/** Parses and validates a KubeSchedulerConfiguration (kubescheduler.config.k8s.io/v1). */
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import { duplicate, forbidden, invalid, required } from '../../../schemas/meta/field-errors.js';
import { defaultProfile, type SchedulerConfiguration } from './default-profile.js';
import { child, type Fields, FieldReader } from '../../../schemas/encoding/yaml/field-reader.js';
import { IGNORED_PROCESS_FIELDS } from './ignored-fields.js';
import { readPluginConfig } from './plugin-args.js';
import { defaultScores } from './plugins.js';
import { enabledAt, type PluginSets, readPluginSets } from './plugin-sets.js';

const API_VERSION = 'kubescheduler.config.k8s.io/v1';
const KIND = 'KubeSchedulerConfiguration';
const PROFILES_MAX = 64;

const FIELDS = [
  'apiVersion',
  'kind',
  'profiles',
  'percentageOfNodesToScore',
  'podInitialBackoffSeconds',
  'podMaxBackoffSeconds',
  'extenders',
  ...IGNORED_PROCESS_FIELDS,
];
/** Node agents repeat these checks, so disabling them would bind pods to nodes that then reject them. */
const REQUIRED_FILTERS = ['NodeName', 'NodePorts', 'NodeResourcesFit'];

/** The message has one line per problem. */
export class SchedulerConfigurationError extends Error {
  override readonly name = 'SchedulerConfigurationError';

  constructor(readonly problems: readonly string[]) {
    super(problems.join('\n'));
  }
}

/** Reads a parsed YAML or JSON document. Throws a SchedulerConfigurationError that lists all problems. */
export function parseSchedulerConfiguration(document: unknown): SchedulerConfiguration {
  const reader = new FieldReader();
  const problem = validateKind(document);
  if (problem) throw new SchedulerConfigurationError([problem]);
  const fields = reader.fields(document, '', FIELDS);
  if (reader.list(fields['extenders'], 'extenders').length > 0)
    reader.reject(forbidden('extenders', 'extenders are not supported'));
  const percentage = readPercentage(reader, fields, '', 0);
  const configuration = {
    profiles: readProfiles(reader, fields['profiles'], percentage),
    ...readBackoff(reader, fields),
  };
  if (reader.problems.length > 0) throw new SchedulerConfigurationError(reader.problems);
  return configuration;
}

function validateKind(document: unknown): string | undefined {
  const { apiVersion, kind } = (document ?? {}) as { apiVersion?: unknown; kind?: unknown };
  if (!kind) return "Object 'Kind' is missing";
  if (!apiVersion) return "Object 'apiVersion' is missing";
  if (apiVersion === API_VERSION && kind === KIND) return undefined;
  return `no kind ${JSON.stringify(kind)} is registered for version ${JSON.stringify(apiVersion)}: expected ${KIND} of ${API_VERSION}`;
}

function readBackoff(
  reader: FieldReader,
  fields: Fields,
): Pick<SchedulerConfiguration, 'podInitialBackoffMs' | 'podMaxBackoffMs'> {
  const initial = reader.wholeNumber(fields['podInitialBackoffSeconds'], 'podInitialBackoffSeconds', 1);
  const maxBackoffSeconds = reader.wholeNumber(fields['podMaxBackoffSeconds'], 'podMaxBackoffSeconds', 10);
  if (initial <= 0) reader.reject(invalid('podInitialBackoffSeconds', initial, 'must be greater than 0'));
  if (maxBackoffSeconds < initial) {
    const reason = 'must be greater than or equal to PodInitialBackoffSeconds';
    reader.reject(invalid('podMaxBackoffSeconds', maxBackoffSeconds, reason));
  }
  return { podInitialBackoffMs: initial * 1000, podMaxBackoffMs: maxBackoffSeconds * 1000 };
}

function readPercentage(reader: FieldReader, fields: Fields, path: string, fallback: number): number {
  const at = child(path, 'percentageOfNodesToScore');
  if (fields['percentageOfNodesToScore'] === undefined) return fallback;
  const percentage = reader.wholeNumber(fields['percentageOfNodesToScore'], at, fallback);
  if (percentage < 0 || percentage > 100) reader.reject(invalid(at, percentage, 'not in valid range [0-100]'));
  return percentage;
}

function readProfiles(reader: FieldReader, value: unknown, percentage: number): Map<string, SchedulerProfile> {
  const listed = reader.list(value, 'profiles');
  const entries = listed.length > 0 ? listed : [{}];
  const profiles = new Map<string, SchedulerProfile>();
  if (entries.length > PROFILES_MAX) {
    reader.report(`profiles: Too many: ${entries.length}: must have at most ${PROFILES_MAX} items`);
    return profiles;
  }
  for (const [i, entry] of entries.entries()) {
    const path = `profiles[${i}]`;
    const fallback = entries.length === 1 ? defaultProfile.schedulerName : '';
    const profile = readProfile(reader, entry, path, fallback, percentage);
    const { schedulerName } = profile;
    const at = child(path, 'schedulerName');
    if (!schedulerName) reader.reject(required(at));
    else if (profiles.has(schedulerName)) reader.reject(duplicate(at, schedulerName));
    profiles.set(schedulerName, profile);
  }
  return profiles;
}

function readProfile(
  reader: FieldReader,
  value: unknown,
  path: string,
  name: string,
  percentage: number,
): SchedulerProfile {
  const known = ['schedulerName', 'percentageOfNodesToScore', 'plugins', 'pluginConfig'];
  const fields = reader.fields(value, path, known);
  const schedulerName = reader.text(fields['schedulerName'], child(path, 'schedulerName'), name);
  const sets = readPluginSets(reader, fields['plugins'], child(path, 'plugins'));
  checkRequiredPlugins(reader, sets, path, schedulerName);
  return {
    ...defaultProfile,
    schedulerName,
    filters: [...enabledAt('filter', sets).keys()],
    scores: scoresOf(sets),
    preempts: enabledAt('postFilter', sets).has('DefaultPreemption'),
    percentageOfNodesToScore: readPercentage(reader, fields, path, percentage),
    ...readPluginConfig(reader, fields['pluginConfig'], child(path, 'pluginConfig')),
  };
}

/** Omits VolumeBinding, which scores only under a Kubernetes feature gate that is off. */
const scoresOf = (sets: PluginSets): Record<string, number> =>
  Object.fromEntries([...enabledAt('score', sets)].filter(([name]) => name in defaultScores));

/** A profile needs a queue sort plugin, a bind plugin, and the checks that the API and node agents enforce anyway. */
function checkRequiredPlugins(reader: FieldReader, sets: PluginSets, path: string, name: string): void {
  const at = child(path, 'plugins');
  if (!enabledAt('queueSort', sets).has('PrioritySort'))
    reader.report(`${at}: only one queue sort plugin required for profile with scheduler name "${name}", but got 0`);
  if (!enabledAt('bind', sets).has('DefaultBinder'))
    reader.report(`${at}: at least one bind plugin is needed for profile with scheduler name "${name}"`);
  if (!enabledAt('preEnqueue', sets).has('SchedulingGates'))
    reader.report(`${at}.preEnqueue: SchedulingGates cannot be disabled: a pod with scheduling gates cannot be bound`);
  const filters = enabledAt('filter', sets);
  const off = REQUIRED_FILTERS.filter((filter) => !filters.has(filter));
  if (off.length > 0)
    reader.report(`${at}.filter: ${off.join(', ')} cannot be disabled: nodes reject pods that fail these filters`);
}

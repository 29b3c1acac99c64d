/** Parses a profile's `pluginConfig` and validates the plugin arguments as Kubernetes does. */
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import { parseDurationMs } from '../../../schemas/go/duration.js';
import { duplicate, forbidden, invalid } from '../../../schemas/meta/field-errors.js';
import { readAddedAffinity } from './added-affinity.js';
import { defaultProfile } from './default-profile.js';
import { readDefaultSpread } from './default-spread.js';
import { child, type Fields, type FieldReader } from '../../../schemas/encoding/yaml/field-reader.js';
import { schedulerPlugins, removedPlugins } from './plugins.js';
import { readBalancedResources, readFit } from './resource-args.js';

type Settings = Partial<SchedulerProfile>;

interface Args {
  readonly fields: readonly string[];
  read(reader: FieldReader, args: Fields, path: string): Settings;
}

const argsOf: Readonly<Record<string, Args>> = {
  DefaultPreemption: {
    fields: ['minCandidateNodesPercentage', 'minCandidateNodesAbsolute'],
    read: readPreemption,
  },
  DynamicResources: { fields: ['bindingTimeout'], read: readDynamicResources },
  InterPodAffinity: {
    fields: ['hardPodAffinityWeight', 'ignorePreferredTermsOfExistingPods'],
    read: readInterPodAffinity,
  },
  NodeAffinity: { fields: ['addedAffinity'], read: readAddedAffinity },
  NodeResourcesBalancedAllocation: { fields: ['resources'], read: readBalancedResources },
  NodeResourcesFit: { fields: ['ignoredResources', 'ignoredResourceGroups', 'scoringStrategy'], read: readFit },
  PodTopologySpread: { fields: ['defaultConstraints', 'defaultingType'], read: readDefaultSpread },
  // Accepted without effect: the volume controller binds volumes and has its own timeout.
  VolumeBinding: { fields: ['bindTimeoutSeconds'], read: () => ({}) },
};

export function readPluginConfig(reader: FieldReader, value: unknown, path: string): Settings {
  const seen = new Set<string>();
  let settings: Settings = {};
  for (const [i, entry] of reader.list(value, path).entries()) {
    const at = `${path}[${i}]`;
    const fields = reader.fields(entry, at, ['name', 'args']);
    const name = reader.text(fields['name'], child(at, 'name'));
    if (seen.has(name)) reader.reject(duplicate(at, name));
    seen.add(name);
    settings = { ...settings, ...readArgs(reader, name, fields['args'], at) };
  }
  return settings;
}

function readArgs(reader: FieldReader, name: string, value: unknown, at: string): Settings {
  const args = argsOf[name];
  const path = child(at, 'args');
  if (!args) {
    if (!schedulerPlugins.has(name) || removedPlugins.has(name))
      reader.report(`${at}: plugin "${name}" does not exist`);
    else if (schedulerPlugins.get(name)?.isUnsupported) reader.report(`${at}: plugin "${name}" is not supported`);
    else if (value) reader.reject(forbidden(path, `plugin "${name}" has no arguments`));
    return {};
  }
  const fields = reader.fields(value, path, ['apiVersion', 'kind', ...args.fields]);
  const kind = reader.text(fields['kind'], child(path, 'kind'), `${name}Args`);
  if (kind !== `${name}Args`) {
    reader.reject(invalid(path, kind, 'has to match plugin args'));
    return {};
  }
  return args.read(reader, fields, path);
}

function readPreemption(reader: FieldReader, args: Fields, path: string): Settings {
  const [percentageAt, absoluteAt] = [
    child(path, 'minCandidateNodesPercentage'),
    child(path, 'minCandidateNodesAbsolute'),
  ];
  const percentage = reader.wholeNumber(
    args['minCandidateNodesPercentage'],
    percentageAt,
    defaultProfile.minCandidateNodesPercentage,
  );
  const absolute = reader.wholeNumber(
    args['minCandidateNodesAbsolute'],
    absoluteAt,
    defaultProfile.minCandidateNodesAbsolute,
  );
  if (percentage < 0 || percentage > 100)
    reader.reject(invalid(percentageAt, percentage, 'not in valid range [0, 100]'));
  if (absolute < 0) reader.reject(invalid(absoluteAt, absolute, 'not in valid range [0, inf)'));
  if (percentage === 0 && absolute === 0)
    reader.reject(
      invalid(percentageAt, 0, 'cannot be zero at the same time as minCandidateNodesAbsolute'),
      invalid(absoluteAt, 0, 'cannot be zero at the same time as minCandidateNodesPercentage'),
    );
  return { minCandidateNodesPercentage: percentage, minCandidateNodesAbsolute: absolute };
}

function readDynamicResources(reader: FieldReader, args: Fields, path: string): Settings {
  if (args['bindingTimeout'] === undefined) return {};
  const at = child(path, 'bindingTimeout');
  const text = reader.text(args['bindingTimeout'], at);
  const deviceBindingTimeoutMs = parseDurationMs(text) ?? 0;
  if (deviceBindingTimeoutMs < 1_000) reader.reject(invalid(at, text, 'must be at least 1 second'));
  return { deviceBindingTimeoutMs };
}

function readInterPodAffinity(reader: FieldReader, args: Fields, path: string): Settings {
  const at = child(path, 'hardPodAffinityWeight');
  const weight = reader.wholeNumber(args['hardPodAffinityWeight'], at, defaultProfile.hardPodAffinityWeight);
  if (weight < 0 || weight > 100) reader.reject(invalid(at, weight, 'not in valid range [0, 100]'));
  const ignores = child(path, 'ignorePreferredTermsOfExistingPods');
  return {
    hardPodAffinityWeight: weight,
    ignorePreferredTermsOfExistingPods: reader.flag(args['ignorePreferredTermsOfExistingPods'], ignores),
  };
}

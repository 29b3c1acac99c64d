/** Parses `--scheduler-config`: a KubeSchedulerConfiguration in YAML or JSON. */
import { readFileSync } from 'node:fs';
import { defaultConfiguration, type SchedulerConfiguration } from '../../actors/scheduler/profiles/default-profile.js';
import { findIgnoredFields } from '../../actors/scheduler/profiles/ignored-fields.js';
import {
  parseSchedulerConfiguration,
  SchedulerConfigurationError,
} from '../../actors/scheduler/profiles/scheduler-configuration.js';
import { defaultRebalancing } from '../../actors/scheduler/rebalancing/rebalance-settings.js';
import { readSettings } from '../../schemas/encoding/yaml/read-settings.js';
import { Progress } from '../process/progress.js';

export interface SchedulingOptions {
  readonly schedulerConfig?: string;
  readonly rebalance?: boolean;
}

/** Returns undefined for the default configuration. Throws as `readSchedulerConfig` does. */
export function loadSchedulerConfiguration({
  schedulerConfig,
  rebalance,
}: SchedulingOptions): SchedulerConfiguration | undefined {
  const configuration = schedulerConfig === undefined ? undefined : readSchedulerConfig(schedulerConfig);
  return rebalance ? { ...(configuration ?? defaultConfiguration), rebalancing: defaultRebalancing } : configuration;
}

/** Warns of fields without effect. Throws an Error with one line per problem, the first prefixed with the file's name. */
export function readSchedulerConfig(
  file: string,
  progress: Pick<Progress, 'print'> = new Progress(),
): SchedulerConfiguration {
  try {
    const document = readSettings(readFileSync(file));
    const configuration = parseSchedulerConfiguration(document);
    const ignored = findIgnoredFields(document);
    if (ignored.length > 0) progress.print(`Warning: --scheduler-config: Troupe ignores ${ignored.join(', ')}.`);
    return configuration;
  } catch (error) {
    if (error instanceof SchedulerConfigurationError) {
      const [first = '', ...more] = error.problems;
      throw new Error([`${file}: ${first}`, ...more.map((problem) => `  ${problem}`)].join('\n'));
    }
    throw new Error(`--scheduler-config ${file}: ${(error as Error).message}`);
  }
}

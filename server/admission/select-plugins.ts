/**
 * Selects admission plugins from `--enable-admission-plugins`, `--disable-admission-plugins` and
 * `--admission-control-config-file`.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { impliedPlugins, plugInChoice, pluginNames } from '../../admission/optional-plugins.js';
import type { PluginSelection } from '../../admission/plugin-selection.js';
import { parseAdmissionConfiguration } from '../../admission/configuration/admission-configuration.js';
import { readSettings } from '../../schemas/encoding/yaml/read-settings.js';
import type { AdmissionFlags } from './admission-flags.js';
import { createReviewPoster } from '../webhooks/webhook-poster.js';

/** Parses a comma-separated list of plugins. `others` are further names that are accepted and change nothing. */
function parsePluginNames(flag: string, list = '', others: readonly string[] = []): readonly string[] {
  const names = list.split(',').flatMap((name) => name.trim() || []);
  const unknown = names.filter((name) => !pluginNames.includes(name) && !others.includes(name));
  if (unknown.length === 0) return names;
  throw new Error(`${flag}: unknown admission plugin ${unknown.join(', ')}; valid names are ${pluginNames.join(', ')}`);
}

const read = (file: string): unknown => readSettings(readFileSync(file));

/** Returns each plugin's configuration by plugin name. Paths are relative to the directory of `file`. */
function readConfigurations(file: string): ReadonlyMap<string, unknown> {
  const all = parseAdmissionConfiguration(read(file)).map(({ name, path: other, configuration }) => {
    const document = configuration ?? (other ? read(path.resolve(path.dirname(file), other)) : undefined);
    return [name, document] as const;
  });
  return new Map(all);
}

/** Throws an Error with one line per problem. */
export function selectPlugins(flags: AdmissionFlags): PluginSelection {
  const enabled = parsePluginNames('--enable-admission-plugins', flags.enableAdmissionPlugins, impliedPlugins);
  const disabled = parsePluginNames('--disable-admission-plugins', flags.disableAdmissionPlugins);
  const both = enabled.filter((name) => disabled.includes(name));
  if (both.length > 0)
    throw new Error(`${both.join(', ')}: listed in both --enable-admission-plugins and --disable-admission-plugins`);
  const { admissionControlConfigFile: file } = flags;
  try {
    const configurations = file === undefined ? new Map<string, unknown>() : readConfigurations(file);
    return plugInChoice({
      enabled,
      disabled,
      configurationOf: (name) => configurations.get(name),
      reviewsBy: createReviewPoster,
    });
  } catch (error) {
    throw new Error(`--admission-control-config-file ${file ?? 'is missing'}: ${(error as Error).message}`);
  }
}

/**
 * Selects admission plugins from `--enable-admission-plugins`, `--disable-admission-plugins` and
 * `--admission-control-config-file`.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { impliedPlugins, plugInChoice, pluginNames, withPluginName } from '../../admission/optional-plugins.js';
import type { PluginSelection } from '../../admission/plugin-selection.js';
import { parseAdmissionConfiguration } from '../../admission/configuration/admission-configuration.js';
import { MANIFEST_KINDS, parseManifestsDirectory } from '../../admission/configuration/static-manifests.js';
import { readSettings } from '../../schemas/encoding/yaml/read-settings.js';
import type { AdmissionFlags } from './admission-flags.js';
import { ManifestDirectories } from './manifest-directories.js';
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

function loadManifests(configurations: ReadonlyMap<string, unknown>): ManifestDirectories | undefined {
  const directories = Object.keys(MANIFEST_KINDS).flatMap((plugin) => {
    const directory = withPluginName(plugin, () => parseManifestsDirectory(configurations.get(plugin)));
    return directory ? [[plugin, directory] as const] : [];
  });
  return directories.length > 0 ? new ManifestDirectories(new Map(directories)) : undefined;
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
    const configurationOf = (name: string) => configurations.get(name);
    const selection = plugInChoice({ enabled, disabled, configurationOf, reviewsBy: createReviewPoster });
    return { ...selection, manifests: loadManifests(configurations) };
  } catch (error) {
    throw new Error(`--admission-control-config-file ${file ?? 'is missing'}: ${(error as Error).message}`);
  }
}

/** Flags that select admission plugins, named as in kube-apiserver. */
import type { PluginSelection } from '../../admission/plugin-selection.js';

export interface AdmissionFlags {
  readonly enableAdmissionPlugins?: string;
  readonly disableAdmissionPlugins?: string;
  readonly admissionControlConfigFile?: string;
}

/** Returns undefined if no admission flag is set. Throws an Error with one line per problem. */
export async function loadPluginSelection(flags: AdmissionFlags): Promise<PluginSelection | undefined> {
  if (Object.values(admissionFlagValues(flags)).every((flag) => flag === undefined)) return undefined;
  return (await import('./select-plugins.js')).selectPlugins(flags);
}

/** Maps each flag's name to its value, which is undefined if the flag was not given. */
const admissionFlagValues = (flags: AdmissionFlags): Readonly<Record<string, string | undefined>> => ({
  '--enable-admission-plugins': flags.enableAdmissionPlugins,
  '--disable-admission-plugins': flags.disableAdmissionPlugins,
  '--admission-control-config-file': flags.admissionControlConfigFile,
});

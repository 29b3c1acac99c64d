/** The flags of `troupe test-cluster`, and the combinations that make no sense. */
import type { AdmissionFlags } from '../../../server/admission/admission-flags.js';

export interface TestClusterOptions extends AdmissionFlags {
  readonly controllers?: 'all' | 'none';
  readonly hosts?: number;
  readonly nodes?: number;
  readonly runtime?: 'simulated' | 'docker' | 'containerd';
  readonly crds?: readonly string[];
  readonly disableCrdBundles?: string;
  readonly logFile?: string;
  readonly watchLag?: number;
  readonly untilStdinCloses?: boolean;
  readonly skipProbeDelays?: boolean;
}

/** Throws a one-line Error. */
export function validateOptions(command: readonly string[], options: TestClusterOptions): void {
  const { controllers, hosts, nodes, runtime = 'simulated', untilStdinCloses } = options;
  if (!command[0] && !untilStdinCloses)
    throw new Error('test-cluster needs a command to run, as in `troupe test-cluster npm test`');
  if (controllers === 'none' && (nodes || runtime !== 'simulated'))
    throw new Error(
      `--controllers none runs no nodes: remove ${nodes ? `--nodes ${nodes}` : `--runtime ${runtime}`}, or use --controllers all`,
    );
  if (hosts !== undefined && controllers === 'none')
    throw new Error('--controllers none runs no hosts: remove --hosts, or use --controllers all');
  if (hosts === undefined && runtime !== 'simulated' && nodes !== undefined && nodes !== 1)
    throw new Error(`--runtime ${runtime} runs one node, not ${nodes}: remove --nodes, or use --runtime simulated`);
}

/**
 * Without controllers no namespace gets a `default` service account, so the plugin that requires one is off, as in
 * envtest, unless it was asked for.
 */
export function admissionFlagsOf(options: TestClusterOptions): AdmissionFlags {
  const { enableAdmissionPlugins, disableAdmissionPlugins = '', admissionControlConfigFile } = options;
  const isAskedFor = enableAdmissionPlugins?.split(',').some((name) => name.trim() === 'ServiceAccount');
  const isOff = options.controllers === 'none' && !isAskedFor;
  return {
    enableAdmissionPlugins,
    disableAdmissionPlugins: isOff ? `ServiceAccount,${disableAdmissionPlugins}` : options.disableAdmissionPlugins,
    admissionControlConfigFile,
  };
}

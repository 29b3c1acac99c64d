/** Finds the Helm executable that the HelmChart controller and `troupe helm` run. */
import path from 'node:path';
import {
  findProgram,
  type Program,
  type ProgramSearch,
  probeProgram,
} from '../../../server/dependencies/find-program.js';
import { commandLine } from '../../../server/process/command-line.js';

export const HELM: Program = {
  name: 'helm',
  title: 'Helm',
  directoryVariable: 'TROUPE_HELM_DIR',
  version: { flags: ['--short'], env: { HELM_NO_PLUGINS: '1' }, pattern: /^(v\d+\.\d+(\.\d+)?)/m },
  // Troupe passes flags that Helm 3 lacks, such as `--force-conflicts`.
  needed: 'Helm 4',
  accepts: (version) => version.startsWith('v4.'),
  fetchCommand: () => commandLine('helm', ['--fetch']),
};

/** Like `findProgram`, but returns `chosen` (the value of `--helm`) if it is given. */
export async function findHelm(chosen?: string, environment = process.env): Promise<ProgramSearch> {
  if (chosen === undefined) return findProgram(HELM, environment);
  const found = await probeProgram(HELM, path.resolve(chosen));
  return 'path' in found ? found : { reason: `cannot use --helm: ${found.reason}` };
}

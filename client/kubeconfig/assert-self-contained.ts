/** A kubeconfig can run programs, and send any file to its server. Only one that the user has named may do so. */
import { shellWord } from '../../schemas/text/shell-word.js';
import type { KubeconfigEntry } from './kubeconfig-entry.js';

/** The fields of a user or a cluster that name a program or a file. Troupe writes none of them. */
const OUTSIDE_FIELDS: readonly string[] = [
  'exec',
  'auth-provider',
  'tokenFile',
  'client-certificate',
  'client-key',
  'certificate-authority',
];

/** Throws one line if one of these users or clusters names a program or a file. */
export function assertSelfContained(entries: readonly KubeconfigEntry[]): void {
  for (const { fields, file } of entries) {
    const field = OUTSIDE_FIELDS.find((name) => fields[name]);
    if (field === undefined) continue;
    throw new Error(
      `the kubeconfig ${file} has the field ${field}, which names a program or a file: if you trust it, name it with KUBECONFIG=${shellWord(file)} instead of its directory`,
    );
  }
}

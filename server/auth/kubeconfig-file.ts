/** Writes the admin kubeconfig in the data directory. */
import { chmodSync, existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { ClusterCertificates } from '../../gateway/access/certificates.js';
import { trustedPem } from '../../gateway/access/stored-ca.js';
import { kubeconfig, kubeconfigMatches } from '../../gateway/access/kubeconfig.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';

/** The name of the cluster in ./.troupe, and of an unnamed cluster on NATS and Redis. */
const defaultName = 'troupe';

export interface ServedCluster {
  /** The API's URL for clients on this machine. */
  readonly url: string;
  /** The value of `--cluster`. Derived from the data directory if absent. */
  readonly cluster?: string | undefined;
}

/**
 * Returns the file's path. Only its owner can read it, since it holds the admin key. An existing file that still
 * matches the cluster is kept, with any namespace and contexts that the user added.
 */
export function writeKubeconfig(
  dataDirectory: string,
  { url, cluster }: ServedCluster,
  { ca, admin }: Pick<ClusterCertificates, 'ca' | 'admin'>,
): string {
  const file = path.join(dataDirectory, 'admin.kubeconfig');
  const facts = { server: url, caPem: trustedPem(ca), user: admin, name: cluster ?? clusterNameOf(dataDirectory) };
  if (!existsSync(file) || !kubeconfigMatches(readFileSync(file, 'utf8'), facts))
    writeFileAtomicSync(file, kubeconfig(facts), 0o600);
  chmodSync(file, 0o600);
  return file;
}

/**
 * Derives a context name, so that several clusters fit in one kubeconfig: `troupe` for `.troupe`, `hundred` for
 * `/tmp/hundred`.
 */
export function clusterNameOf(dataDirectory: string): string {
  const name = path.basename(dataDirectory).replaceAll(/[\s!-,/:-@[-^`{-~]+/g, '-');
  return name.replaceAll(/^[._-]+|-+$/g, '') || defaultName;
}

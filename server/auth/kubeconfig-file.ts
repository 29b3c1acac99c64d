/** The administrator's kubeconfig in the data folder. */
import { chmodSync, existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { ClusterCertificates } from '../../gateway/access/certificates.js';
import { trustedPem } from '../../gateway/access/kept-authority.js';
import { kubeconfig, leadsTo } from '../../gateway/access/kubeconfig.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';

/** Of the cluster in ./.troupe, and of one on NATS and Redis that nobody named. */
const defaultName = 'troupe';

export interface ServedCluster {
  /** Where clients on this machine reach it. */
  readonly url: string;
  /** What `--cluster` says; the folder gives the name where it is absent. */
  readonly cluster?: string | undefined;
}

/** Readable by its owner alone: it holds the administrator's key. One that still leads there stays as it is, with the namespace and the contexts that people gave it. Returns its path. */
export function writeKubeconfig(
  dataFolder: string,
  { url, cluster }: ServedCluster,
  { ca, admin }: Pick<ClusterCertificates, 'ca' | 'admin'>,
): string {
  const file = path.join(dataFolder, 'admin.kubeconfig');
  const facts = { server: url, caPem: trustedPem(ca), user: admin, name: cluster ?? nameOfFolder(dataFolder) };
  if (!existsSync(file) || !leadsTo(readFileSync(file, 'utf8'), facts))
    writeFileAtomicSync(file, kubeconfig(facts), 0o600);
  chmodSync(file, 0o600);
  return file;
}

/** What its context is called, so that those of several clusters fit into one file: `troupe` for `.troupe`, `hundred` for `/tmp/hundred`. */
export function nameOfFolder(dataFolder: string): string {
  const name = path.basename(dataFolder).replaceAll(/[\s!-,/:-@[-^`{-~]+/g, '-');
  return name.replaceAll(/^[._-]+|-+$/g, '') || defaultName;
}

/** Selects the kubeconfig of every command that uses the API. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { startCommand } from './start-command.js';

interface KubeconfigChoice {
  readonly kubeconfig?: string;
  readonly data?: string;
}

/** The first of: `--kubeconfig`, the kubeconfig in `--data`, the files in KUBECONFIG, and ./.troupe/admin.kubeconfig. */
export function kubeconfigFiles({ kubeconfig, data }: KubeconfigChoice): readonly string[] {
  const chosen = kubeconfig ?? (data && path.join(data, 'admin.kubeconfig'));
  if (chosen !== undefined) return [chosen];
  const listed = (process.env['KUBECONFIG'] ?? '').split(path.delimiter).filter(Boolean);
  return listed.length > 0 ? listed : [path.join('.troupe', 'admin.kubeconfig')];
}

/** Like `kubeconfigFiles`, but throws one line if none of them exists. */
export function requireKubeconfigFiles(choice: KubeconfigChoice): readonly string[] {
  const files = kubeconfigFiles(choice);
  if (files.some((name) => existsSync(name))) return files;
  throw new Error(
    `kubeconfig ${files.join(path.delimiter)} not found: \`${startCommand()}\` starts a cluster and writes ./.troupe/admin.kubeconfig; use --data DIR or KUBECONFIG to select another`,
  );
}

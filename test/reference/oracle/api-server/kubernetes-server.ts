/** Starts the kube-apiserver that Troupe is compared with. */
import { symlinkSync } from 'node:fs';
import path from 'node:path';
import { KUBERNETES_MINOR } from '../../../../schemas/kubernetes-version.js';
import type { Progress } from '../../../../server/process/progress.js';
import { API_ONLY, LoopbackHost } from '../../../harness/programs/kubernetes/loopback-host.js';
import { buildWithGo, withEtcd } from '../../../harness/programs/kubernetes/programs.js';
import { type ApiClient, apiClient, type Json } from './api-client.js';
import { subjects } from './subjects.js';

/** Returns `apiVersion kind` for each kind that can be created. */
async function listCreatableKinds(api: ApiClient): Promise<string[]> {
  const { groups } = (await api('GET', '/apis')).body;
  const versions: string[] = groups.flatMap((group: Json) => group.versions.map((one: Json) => one.groupVersion));
  const lists = await Promise.all(
    ['/api/v1', ...versions.map((one) => `/apis/${one}`)].map((root) => api('GET', root)),
  );
  return lists.flatMap(({ body }) =>
    body.resources
      .filter(({ name, verbs }: Json) => !name.includes('/') && verbs.includes('create'))
      .map(({ kind }: Json) => `${body.groupVersion} ${kind}`),
  );
}

async function checkServer(api: ApiClient): Promise<void> {
  const { minor, gitVersion } = (await api('GET', '/version')).body;
  if (Number.parseInt(minor, 10) !== Number(KUBERNETES_MINOR))
    throw new Error(
      `kube-apiserver is ${gitVersion}, but the check needs 1.${KUBERNETES_MINOR}: omit --kube-apiserver to build it`,
    );
  const covered = subjects.flatMap(({ kind, versions }) => versions.map(({ apiVersion }) => `${apiVersion} ${kind}`));
  const missing = (await listCreatableKinds(api)).filter((kind) => !covered.includes(kind));
  if (missing.length > 0) throw new Error(`no sequences are generated for ${missing.join(', ')}`);
}

/** Without `program`, it builds kube-apiserver with Go, because conda-forge has only older versions. */
export async function startKubernetes(
  program: string | undefined,
  directory: string,
  progress: Progress,
): Promise<{ api: ApiClient; stop: () => Promise<void> }> {
  if (program) symlinkSync(path.resolve(program), path.join(directory, 'kube-apiserver'));
  const programs = await withEtcd(program ? directory : await buildWithGo(progress, ['kube-apiserver']), progress);
  const host = await progress.step('Starting kube-apiserver', () => LoopbackHost.start(programs, directory, API_ONLY));
  const stop = (): Promise<void> => host.stop();
  const api = apiClient(host.kubeconfig);
  await checkServer(api).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return { api, stop };
}

/** A commit becomes Synced and Healthy, a removed object is pruned, and a deleted Service returns. */
import assert from 'node:assert/strict';
import type { KubectlSession } from '../../../../harness/cluster/kubectl-session.js';
import { installManifests, patiently, waitFor } from '../../../../harness/addons/addon-lab.js';
import { condaProgram, DEBIAN, providedFile } from '../downloads.js';
import { anObject, aServer, BUSYBOX, type Manifest, readManifests } from '../../../../harness/addons/manifests.js';
import type { AddonScenario } from '../scenario.js';

const VERSION = '3.4.3';
const IMAGE = `quay.io/argoproj/argocd:v${VERSION}`;
/** The one executable takes its role from its file name. */
const ROLES = ['server', 'repo-server', 'application-controller', 'applicationset-controller', 'notifications'];

function manifestFile(): string {
  const url = `https://raw.githubusercontent.com/argoproj/argo-cd/v${VERSION}/manifests/install.yaml`;
  return providedFile(`argo-cd-${VERSION}.yaml`, `curl -fo argo-cd-${VERSION}.yaml ${url}`);
}

/** Replaces the repository's content, and waits until Argo CD has deployed that commit. */
async function deploy(k: KubectlSession, objects: readonly Manifest[]): Promise<void> {
  const script = `cd /tmp/app; cat > all.yaml; git add .
    git -c user.name=test -c user.email=test@troupe.test commit -qm change; git rev-parse HEAD`;
  const input = objects.map((object) => `---\n${JSON.stringify(object)}\n`).join('');
  const commit = (await k.ok(['exec', '-i', 'deploy/git', '--', 'sh', '-ec', script], { input })).trim();
  const [argo, application] = [k.in('argocd'), `applications.argoproj.io/${k.namespace}`];
  await patiently(() => argo.ok(`annotate --overwrite ${application} argocd.argoproj.io/refresh=hard`));
  await patiently(async () => {
    const { sync, health, operationState, conditions } = (await argo.get(application)).status;
    const found = [sync.revision, sync.status, health.status, operationState?.phase, conditions];
    assert.deepEqual(found, [commit, 'Synced', 'Healthy', 'Succeeded', undefined]);
  });
}

function anApplicationSet(namespace: string): Manifest {
  const spec = {
    project: 'default',
    source: { repoURL: 'git://git.{{name}}/app', path: '.', targetRevision: 'main' },
    destination: { server: 'https://kubernetes.default.svc', namespace },
    syncPolicy: { automated: { prune: true, selfHeal: true } },
  };
  const generators = [{ list: { elements: [{ name: namespace }] } }];
  const template = { metadata: { name: '{{name}}' }, spec };
  return anObject('argoproj.io/v1alpha1', 'ApplicationSet', namespace, { spec: { generators, template } });
}

const HOOK = anObject('v1', 'Pod', 'hook', {
  metadata: { name: 'hook', annotations: { 'argocd.argoproj.io/hook': 'PreSync' } },
  spec: { restartPolicy: 'Never', containers: [{ name: 'hook', image: BUSYBOX, command: ['true'] }] },
});

export const scenario: AddonScenario = {
  async obtain(progress) {
    manifestFile();
    const files = {
      '/usr/local/bin/argocd': await condaProgram('argocd', `argocd-cli=${VERSION}`, progress),
      ...Object.fromEntries(ROLES.map((role) => [`/usr/local/bin/argocd-${role}`, { link: 'argocd' }])),
    };
    const Env = ['PATH=/usr/local/bin:/usr/bin', 'HOME=/home/argocd', 'USER=argocd', 'ARGOCD_GPG_ENABLED=false'];
    const redis = ['public.ecr.aws/docker/library/redis:8.2.3-alpine'];
    return [
      { names: [IMAGE], base: DEBIAN, files, config: { Entrypoint: ['tini', '--'], User: '999', Env } },
      { names: redis, base: DEBIAN, config: { Entrypoint: ['redis-server'] } },
    ];
  },

  install(lab) {
    // Dex is another project's program, and serves only single sign-on.
    const objects = readManifests(manifestFile()).filter(({ metadata }) => !metadata.name.includes('dex-server'));
    return installManifests(lab.k.in('argocd'), objects);
  },

  async use(k) {
    const daemon = 'git init -qb main /tmp/app; exec git daemon --export-all --base-path=/tmp';
    await installManifests(k, aServer('git', { image: IMAGE, command: ['sh', '-ec', daemon] }, 9418));
    await k.in('argocd').apply(anApplicationSet(k.namespace!));
    const web = aServer('web');
    web[0].metadata.annotations = { 'argocd.argoproj.io/sync-options': 'ServerSideApply=true' };
    await deploy(k, [...web, HOOK, anObject('v1', 'ConfigMap', 'extra')]);
    await k.ok('get pod/hook configmap/extra');
    await deploy(k, web);
    assert.match(await k.fails('get configmap/extra'), /NotFound/);
    await k.ok('delete service/web');
    await waitFor(k, 'wait --for=create service/web');
    await k.in('argocd').ok(`delete applicationset/${k.namespace}`);
    await waitFor(k, 'wait --for=delete deployment/web');
    await waitFor(k.in('argocd'), `wait --for=delete applications.argoproj.io/${k.namespace}`);
  },
};

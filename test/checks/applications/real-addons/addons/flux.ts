/** A commit is applied and pruned, and a failed upgrade of a HelmRelease is rolled back. */
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type AddonLab, installManifests, patiently, waitFor } from '../../../../harness/addons/addon-lab.js';
import { goModuleSource, goModuleVersion } from '../../../../harness/programs/go-modules.js';
import { goImage } from '../go-image.js';
import { anObject, aServer, BUSYBOX, kustomize, type Manifest } from '../../../../harness/addons/manifests.js';
import type { AddonScenario } from '../scenario.js';

const CONTROLLERS = ['source-controller', 'kustomize-controller', 'helm-controller'];
const NAMESPACE = 'flux-system';
const GIT_PORT = 8418;

/** Like `flux install`, it gives each controller an account of its own in one namespace. */
async function manifestsOf(name: string): Promise<Manifest[]> {
  const source = await goModuleSource(`github.com/fluxcd/${name}`);
  const objects = (
    await Promise.all(['crd', 'rbac', 'manager'].map((part) => kustomize(`${source}/config/${part}`)))
  ).flat();
  for (const object of objects) {
    object.subjects &&= [{ kind: 'ServiceAccount', name, namespace: NAMESPACE }];
    if (object.kind === 'Deployment') object.spec.template.spec.serviceAccountName = name;
  }
  return [anObject('v1', 'ServiceAccount', name), ...objects];
}

/** Replaces the content of a repository on the first worker. */
async function commit(lab: AddonLab, repository: string, files: Readonly<Record<string, object>>): Promise<void> {
  const directory = lab.workers[0]!.fileIn(`var/lib/git/${repository}`);
  rmSync(path.join(directory, 'app'), { recursive: true, force: true });
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), JSON.stringify(content));
  }
  const author = '-c user.name=test -c user.email=test@shop.test';
  await lab.shell(`cd ${directory}; git init -qb master; git add -A; git ${author} commit -qm Change`);
}

export const scenario: AddonScenario = {
  async obtain(progress) {
    const images = [];
    for (const name of CONTROLLERS) {
      const module = `github.com/fluxcd/${name}`;
      images.push(await goImage(`fluxcd/${name}:${goModuleVersion(module)}`, `/bin/${name}`, { module }, progress));
    }
    return images;
  },
  async install(lab) {
    await installManifests(lab.k.in(NAMESPACE), (await Promise.all(CONTROLLERS.map(manifestsOf))).flat());
    const serveGit = `
      mkdir -p /var/lib/git/cgi-bin; cd /var/lib/git; ln -s "$(git --exec-path)/git-http-backend" cgi-bin/git
      GIT_PROJECT_ROOT=$PWD GIT_HTTP_EXPORT_ALL=1 busybox httpd -p ${GIT_PORT} >/dev/null 2>&1`;
    await lab.shell(serveGit, lab.workers[0]);
  },
  async use(k, lab) {
    const name = k.namespace!;
    const sourceRef = { kind: 'GitRepository', name: 'shop' };
    const release = { interval: '10m', chart: { spec: { chart: 'chart', sourceRef } } };
    const upgrade = { timeout: '10s', remediation: { remediateLastFailure: true } };
    const files = (image: string) => ({
      'chart/Chart.yaml': { apiVersion: 'v2', name: 'web', version: '1.0.0' },
      'chart/templates/web.yaml': aServer('web', { image: '{{ .Values.image }}', imagePullPolicy: 'Never' })[0],
      'app/release.yaml': anObject('helm.toolkit.fluxcd.io/v2', 'HelmRelease', 'web', {
        spec: { ...release, upgrade, values: { image } },
      }),
    });
    await commit(lab, name, { ...files(BUSYBOX), 'app/extra.yaml': anObject('v1', 'ConfigMap', 'extra') });
    const url = `http://${lab.workers[0]!.plan.address}:${GIT_PORT}/cgi-bin/git/${name}`;
    await k.apply(
      anObject('source.toolkit.fluxcd.io/v1', 'GitRepository', 'shop', { spec: { url, interval: '5s' } }),
      anObject('kustomize.toolkit.fluxcd.io/v1', 'Kustomization', 'shop', {
        spec: { sourceRef, path: 'app', prune: true, targetNamespace: name, interval: '10m', retryInterval: '5s' },
      }),
    );
    await waitFor(k, 'wait --for=condition=Ready helmrelease/web');
    await k.ok('get configmap extra');
    assert.match(await k.ok('get helmcharts -o name'), /^helmchart.source.toolkit.fluxcd.io/);
    await commit(lab, name, files('troupe.test/missing:1'));
    await patiently(async () => assert.match(await k.fails('get configmap extra'), /NotFound/));
    await waitFor(k, 'wait --for=condition=Remediated helmrelease/web');
    assert.equal((await k.get('deployment web')).spec.template.spec.containers[0].image, BUSYBOX);
    await waitFor(k, 'rollout status deployment/web');
  },
};

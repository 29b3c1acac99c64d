/** A value from Vault reaches a pod's file, and follows a change. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { promisify } from 'node:util';
import { cachedDirectory } from '../../../../harness/platforms/debian-root.js';
import { installManifests, patiently } from '../../../../harness/addons/addon-lab.js';
import { goModuleSource } from '../../../../harness/programs/go-modules.js';
import { renderChart } from '../downloads.js';
import { goImage } from '../go-image.js';
import { anObject, aServer, readManifests } from '../../../../harness/addons/manifests.js';
import type { AddonScenario } from '../scenario.js';
import { VAULT_CALL, VAULT_IMAGE, vaultImage } from './vault.js';

const NAME = 'external-secrets';
const PATH = `github.com/${NAME}/${NAME}`;
const VERSION = 'v0.16.2';
const module = `${PATH}@${VERSION}`;
/**
 * With its own libraries and all providers, it has 2,000 packages to compile. So the copy registers only Vault, and
 * calls the webhook builder of the shared controller-runtime. Its chart loses a dependency that only a registry has.
 */
const ADAPT = String.raw`
  cd "$0"; cp -R --no-preserve=mode apis cmd deploy pkg go.mod main.go "$1"; cd "$1"
  sed -i '/^\t_ /{/provider\/vault"/!d}' pkg/*/register/register.go
  sed -i -zE 's/\(mgr\)\.\s+For\((\w+)\)\.\s+WithValidator/(mgr, \1).WithCustomValidator/g' apis/*/*/*_webhook.go
  sed -i '/^dependencies:/,$d' deploy/charts/*/Chart.yaml`;

const adaptedSource = (): Promise<string> =>
  cachedDirectory(`${NAME}-${hash('sha256', VERSION + ADAPT).slice(0, 12)}`, async (into) => {
    await promisify(execFile)('sh', ['-ec', ADAPT, await goModuleSource(module), into]);
  });

const VAULT = {
  image: VAULT_IMAGE,
  command: 'vault server -dev -dev-listen-address=0.0.0.0:8200 -dev-no-store-token -dev-root-token-id=root'.split(' '),
  env: [
    { name: 'VAULT_ADDR', value: 'http://127.0.0.1:8200' },
    { name: 'VAULT_TOKEN', value: 'root' },
  ],
};

export const scenario: AddonScenario = {
  async obtain(progress) {
    const program = { module, sharesLibraries: true, edits: [`-replace=${PATH}=${await adaptedSource()}`] };
    const image = await goImage(`oci.${NAME}.io/${NAME}/${NAME}:${VERSION}`, `/bin/${NAME}`, program, progress);
    return [image, await vaultImage(progress)];
  },

  async install(lab) {
    const source = await adaptedSource();
    const tags = ['', 'webhook.', 'certController.'].map((part) => `${part}image.tag=${VERSION}`);
    const objects = await renderChart(NAME, `${source}/deploy/charts/${NAME}`, tags);
    await installManifests(lab.k.in(NAME), [...readManifests(`${source}/deploy/crds/bundle.yaml`), ...objects]);
  },

  async use(k) {
    const inVault = (script: string) => k.ok(['exec', 'deploy/vault', '--', 'sh', '-ec', script], VAULT_CALL);
    await installManifests(k, aServer('vault', VAULT, 8200));
    const reviewer = `--clusterrole=system:auth-delegator --serviceaccount=${k.namespace}:default`;
    await k.ok(`create clusterrolebinding ${k.namespace} ${reviewer}`);
    await patiently(() => inVault('vault kv put secret/app password=first'));
    await inVault(`vault auth enable kubernetes
      vault write auth/kubernetes/config kubernetes_host=https://kubernetes.default.svc
      echo 'path "secret/*" { capabilities = ["read"] }' | vault policy write app -
      vault write auth/kubernetes/role/app audience=vault token_policies=app \
        bound_service_account_names=default bound_service_account_namespaces=${k.namespace}`);
    const kubernetes = { role: 'app', serviceAccountRef: { name: 'default', audiences: ['vault'] } };
    const vault = { server: `http://vault.${k.namespace}:8200`, path: 'secret', auth: { kubernetes } };
    const store = anObject(`${NAME}.io/v1`, 'SecretStore', 'vault', { spec: { provider: { vault } } });
    const spec = { refreshInterval: '5s', secretStoreRef: { name: 'vault' }, dataFrom: [{ extract: { key: 'app' } }] };
    await patiently(() => k.apply(store, anObject(`${NAME}.io/v1`, 'ExternalSecret', 'app', { spec })));
    const volumes = [{ name: 'app', secret: { secretName: 'app' } }];
    const volumeMounts = [{ name: 'app', mountPath: '/secret' }];
    await installManifests(k, aServer('web', { volumeMounts }, 8080, { volumes }));
    const read = () => k.ok('exec deploy/web -- cat /secret/password');
    assert.equal(await read(), 'first');
    await inVault('vault kv put secret/app password=second');
    await patiently(async () => assert.equal(await read(), 'second'));
  },
};

/** Vault keeps its data on a claim. Its Kubernetes and JWT logins succeed, and a deleted account is refused. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import type { Progress } from '../../../../../server/process/progress.js';
import { mustRunOn } from '../../../../harness/lab/machine-commands.js';
import type { StandInImage } from '../../../../harness/lab/stand-in-images.js';
import { type AddonLab, installManifests, patiently, waitFor } from '../../../../harness/addons/addon-lab.js';
import { condaProgram, DEBIAN, providedChart, renderChart } from '../downloads.js';
import type { AddonScenario } from '../scenario.js';

const VERSION = '2.0.1';
export const VAULT_IMAGE = `docker.io/hashicorp/vault:${VERSION}`;
const chart = (): string => providedChart('vault', '0.33.0', 'https://helm.releases.hashicorp.com');
const VALUES = [
  `server.image.tag=${VERSION}`,
  'server.ha.enabled=true,server.ha.raft.enabled=true,server.ha.replicas=1,server.dataStorage.size=1Gi',
  // The default probe starts the large executable every five seconds.
  'server.readinessProbe.path=/v1/sys/health',
  // The injector is a separate program.
  'injector.enabled=false',
];
/** Each command of a script starts an executable of 400 MB. */
export const VAULT_CALL = { timeoutMs: 300_000 };
const PUBLIC_PATHS = '/.well-known/openid-configuration /openid/v1/jwks /healthz /livez /readyz /version';

export async function vaultImage(progress: Progress): Promise<StandInImage> {
  const files = {
    '/usr/bin/vault': await condaProgram('vault', `vault=${VERSION}`, progress),
    '/usr/local/bin/docker-entrypoint.sh': { text: '#!/bin/sh\nexec "$@"\n' },
  };
  return { names: [VAULT_IMAGE], base: DEBIAN, files };
}

const issuerOf = (lab: AddonLab): string => `https://${lab.control.plan.address}:6443`;

/** The manual's steps for a fleet. The other add-ons' pods keep their tokens of the previous issuer. */
async function publishIssuer(lab: AddonLab): Promise<void> {
  const anonymous = { enabled: true, conditions: PUBLIC_PATHS.split(' ').map((path) => ({ path })) };
  const config = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthenticationConfiguration', anonymous };
  writeFileSync(lab.control.fileIn('etc/authentication.json'), JSON.stringify(config));
  const flags = ['--authentication-config=/etc/authentication.json', `--service-account-issuer=${issuerOf(lab)}`];
  await mustRunOn(lab.control, 'settings', 'set', ...flags);
  const role = '--clusterrole=system:service-account-issuer-discovery';
  await lab.k.ok(`create clusterrolebinding issuer-discovery ${role} --group=system:unauthenticated`);
}

/** Runs a script in Vault's pod. `saved` prints a line of what the initialization printed. */
function inVault(lab: AddonLab, script: string): Promise<string> {
  const saved = 'saved() { sed -n "s/.*$1: //p" /vault/data/keys; }';
  return lab.k.in('vault').ok(['exec', 'vault-0', '--', 'sh', '-ec', `${saved}\n${script}`], VAULT_CALL);
}

export const scenario: AddonScenario = {
  // A change of settings restarts the API.
  runsAlone: true,

  async obtain(progress) {
    chart();
    return [await vaultImage(progress)];
  },

  async install(lab) {
    await installManifests(lab.k.in('vault'), await renderChart('vault', chart(), VALUES));
    await patiently(() => inVault(lab, 'vault status | grep Initialized'));
    await inVault(lab, 'vault operator init -key-shares=1 -key-threshold=1 > /vault/data/keys');
    await publishIssuer(lab);
  },

  async use(k, lab) {
    // Another scenario may have cut the power of Vault's node, which seals it.
    await patiently(() => inVault(lab, 'vault operator unseal "$(saved "Key 1")"'));
    await waitFor(k.in('vault'), 'wait --for=condition=Ready pod -l vault-active=true');
    const [kubernetes, jwt] = [`${k.namespace}-kubernetes`, `${k.namespace}-jwt`];
    await inVault(
      lab,
      `export VAULT_TOKEN="$(saved 'Root Token')"
      vault auth enable -path=${kubernetes} kubernetes
      vault write auth/${kubernetes}/config kubernetes_host=https://kubernetes.default.svc
      vault write auth/${kubernetes}/role/app audience=vault \
        bound_service_account_names=app bound_service_account_namespaces=${k.namespace}
      vault auth enable -path=${jwt} jwt
      vault write auth/${jwt}/config oidc_discovery_url=${issuerOf(lab)} jwt_supported_algs=ES256,RS256 \
        oidc_discovery_ca_pem=@/var/run/secrets/kubernetes.io/serviceaccount/ca.crt
      vault write auth/${jwt}/role/app role_type=jwt user_claim=sub bound_audiences=vault \
        bound_subject=system:serviceaccount:${k.namespace}:app`,
    );
    await k.ok('create serviceaccount app');
    const body = JSON.stringify({ role: 'app', jwt: (await k.ok('create token app --audience=vault')).trim() });
    // This Service selects the pod that Vault has labelled as active.
    const { clusterIP } = (await k.in('vault').get('service/vault-active')).spec;
    const logIn = (mount: string) => lab.shell(`curl -sSm 60 -d '${body}' ${clusterIP}:8200/v1/auth/${mount}/login`);
    for (const mount of [kubernetes, jwt]) assert.match(await patiently(() => logIn(mount)), /"client_token":"hvs\./);
    await k.ok('delete serviceaccount app');
    assert.match(await logIn(kubernetes), /permission denied/);
  },
};

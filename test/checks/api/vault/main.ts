/** Runs the manual's commands for workload identity against a real Vault, and also Vault's Kubernetes login. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { Progress } from '../../../../server/process/progress.js';
import { fromCondaForge } from '../../../../tools/test-runner/test-backup-programs.js';
import { freePort } from '../../../harness/cluster/nats-server.js';
import { eventually } from '../../../harness/deadlines.js';
import { root } from '../../../harness/source-rules.js';
import { newDataDirectory, removeTroupe, TroupeProcess } from '../../../harness/cluster/troupe-process.js';

const progress = new Progress();
const program = fromCondaForge('vault', 'vault=2.0.1');
const [api, vaultAddress] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
const manual = readFileSync(path.join(root, 'docs', 'security', 'access.md'), 'utf8');

function blockWith(text: string): string {
  const block = manual.split(/```\w*\n/).find((part, index) => index % 2 === 1 && part.includes(text));
  assert.ok(block, `the manual has no code block with ${text}`);
  return block.replaceAll('10.0.0.1:6443', api);
}

const cwd = newDataDirectory();
const [configFile, keyFile] = [path.join(cwd, 'authentication.yaml'), path.join(cwd, 'tokens.key')];
writeFileSync(configFile, blockWith('anonymous:'));
const flags = ['--authentication-config', configFile, '--service-account-issuer', `https://${api}`];
let troupe = new TroupeProcess({ api, flags });
const env = {
  PATH: `${path.dirname(program)}:${process.env['PATH']}`,
  HOME: cwd,
  KUBECONFIG: troupe.kubeconfig,
  VAULT_ADDR: `http://${vaultAddress}`,
};
const vault = spawn(program, ['server', '-dev', `-dev-listen-address=${vaultAddress}`], { env, stdio: 'ignore' });

const sh = async (script: string): Promise<string> =>
  (await promisify(execFile)('sh', ['-ec', script], { cwd, env })).stdout;
const createToken = (account = 'app', audience = 'vault'): Promise<string> =>
  sh(`kubectl create token ${account} --audience=${audience}`);
const logIn = async (method: string, token: string): Promise<void> =>
  assert.match(await sh(`vault write -field=token auth/${method}/login role=app jwt=${token}`), /^hvs\./);

try {
  await troupe.ready();
  await eventually(async () => void (await sh('vault token lookup')));
  await progress.step("The manual's steps lead to a JWT login", async () => {
    await assert.rejects(sh(blockWith('curl --fail')), /error: 403/);
    assert.doesNotMatch(await sh(`exec 2>&1\n${blockWith('issuer-discovery')}`), /Warning/);
    assert.match(await sh(blockWith('curl --fail')), /ES256/);
    assert.equal(await sh(`curl --cacert ca.crt https://${api}/readyz`), 'ok');
    assert.match(await sh(blockWith('vault auth enable jwt')), /token +hvs\./);
    await assert.rejects(logIn('jwt', await createToken('default')), /invalid subject/);
    await assert.rejects(logIn('jwt', await createToken('app', 'other')), /invalid audience/);
  });
  const token = await createToken();
  await progress.step('The Kubernetes login succeeds', async () => {
    await sh(`kubectl create serviceaccount vault
      kubectl create clusterrolebinding vault --clusterrole=system:auth-delegator --serviceaccount=default:vault
      vault auth enable kubernetes
      vault write auth/kubernetes/config kubernetes_host=https://${api} kubernetes_ca_cert=@ca.crt \
        disable_local_ca_jwt=true token_reviewer_jwt="$(kubectl create token vault)"
      vault write auth/kubernetes/role/app audience=vault \
        bound_service_account_names=app bound_service_account_namespaces=default`);
    await logIn('kubernetes', token);
  });
  await progress.step('Both accept old and new tokens after Troupe was killed', async () => {
    await troupe.crash();
    for (const one of [token, await createToken()])
      for (const method of ['jwt', 'kubernetes']) await logIn(method, one);
  });
  await progress.step('The Kubernetes login refuses a deleted account, also once its name is reused', async () => {
    for (const verb of ['delete', 'create']) {
      await sh(`kubectl ${verb} serviceaccount app`);
      await assert.rejects(logIn('kubernetes', token), /permission denied/);
    }
    await logIn('kubernetes', await createToken());
  });
  await progress.step('The JWT login follows a change to an RSA key', async () => {
    await sh('openssl genrsa -out tokens.key 2048');
    await troupe.stop();
    const keys = ['--service-account-signing-key-file', keyFile, '--service-account-key-file', keyFile];
    troupe = new TroupeProcess({ api, data: troupe.dataDirectory, flags: [...flags, ...keys] });
    await troupe.ready();
    assert.deepEqual((await sh(blockWith('curl --fail'))).match(/"[ER]S256"/g), ['"RS256"']);
    await logIn('jwt', await createToken());
  });
} finally {
  vault.kill('SIGKILL');
  await removeTroupe(troupe);
  rmSync(cwd, { recursive: true, force: true });
}

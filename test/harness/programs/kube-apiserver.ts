/** Kubernetes' own API server with etcd, on loopback. Nothing runs pods or collects garbage there. */
import { spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { waitFor } from '../deadlines.js';
import { KubectlSession, until } from '../cluster/kubectl-session.js';
import { freePort } from '../cluster/nats-server.js';

/** `programs` is in the format of PATH. Returns a function that stops both. */
export async function startKubeApiserver(programs: string, directory: string, kubeconfig: string) {
  const file = (name: string) => path.join(directory, name);
  const [client, peer, port, token] = [await freePort(), await freePort(), await freePort(), randomUUID()];
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  writeFileSync(file('accounts.key'), privateKey.export({ type: 'sec1', format: 'pem' }));
  writeFileSync(file('tokens.csv'), `${token},admin,admin,system:masters\n`);
  const [etcd, peers] = [`http://127.0.0.1:${client}`, `http://127.0.0.1:${peer}`];
  const lines = {
    etcd: `--data-dir etcd --listen-client-urls ${etcd} --advertise-client-urls ${etcd} --listen-peer-urls ${peers}
      --initial-advertise-peer-urls ${peers} --initial-cluster default=${peers}`,
    'kube-apiserver': `--etcd-servers ${etcd} --cert-dir . --bind-address 127.0.0.1 --secure-port ${port}
      --advertise-address 127.0.0.1 --endpoint-reconciler-type none --service-cluster-ip-range 10.96.0.0/16
      --allow-privileged --authorization-mode RBAC --token-auth-file tokens.csv --service-account-issuer https://kubernetes.default.svc
      --service-account-key-file accounts.key --service-account-signing-key-file accounts.key
      --enable-admission-plugins OwnerReferencesPermissionEnforcement --disable-admission-plugins ServiceAccount`,
  };
  const children = Object.entries(lines).map(([name, line]) => {
    const log = openSync(file(`${name}.log`), 'w');
    return spawn(name, line.split(/\s+/), { cwd: directory, env: { PATH: programs }, stdio: ['ignore', log, log] });
  });
  const exited = Promise.all(children.map((child) => once(child, 'exit')));
  const kill = () => children.map((child) => child.kill('SIGKILL'));
  process.on('exit', kill);
  await waitFor(() => {
    if (children[1]!.exitCode !== null) throw new Error(readFileSync(file('kube-apiserver.log'), 'utf8').slice(-2_000));
    return existsSync(file('apiserver.key')); // It is written after the certificate.
  });
  const cluster = { server: `https://127.0.0.1:${port}`, 'certificate-authority': file('apiserver.crt') };
  const name = 'kubernetes';
  const contexts = [{ name, context: { cluster: name, user: name } }];
  const config = { apiVersion: 'v1', kind: 'Config', 'current-context': name, contexts };
  writeFileSync(
    kubeconfig,
    JSON.stringify({ ...config, clusters: [{ name, cluster }], users: [{ name, user: { token } }] }),
  );
  await until(
    () => new KubectlSession(kubeconfig).run('get --raw /readyz'),
    ({ stdout }) => stdout === 'ok',
    60_000,
  );
  return async () => {
    kill();
    await exited;
  };
}

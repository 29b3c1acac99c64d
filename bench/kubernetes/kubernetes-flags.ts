/** Configures the Kubernetes components for a comparison: no rate limits and no node heartbeats. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { makeCertificates } from '../harness/certificate.js';
import type { Target } from '../harness/target.js';

export const kubernetesBinaries = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;
export type KubernetesBinary = (typeof kubernetesBinaries)[number];

export interface Ports {
  readonly api: number;
  readonly etcd: number;
  readonly peer: number;
}

const HOST = '127.0.0.1';
/** Matches the concurrency of Troupe's controllers. */
const WORKERS = 16;

/** Writes the files that the flags refer to. */
export function prepareDirectory(folder: string, port: number): Target {
  const { server, client } = makeCertificates('system:masters');
  const cluster = {
    server: `https://${HOST}:${port}`,
    'certificate-authority': 'ca.crt',
    'tls-server-name': 'localhost',
  };
  const kubeconfig = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'bench', cluster }],
    users: [{ name: 'bench', user: { 'client-certificate': 'client.crt', 'client-key': 'client.key' } }],
    contexts: [{ name: 'bench', context: { cluster: 'bench', user: 'bench' } }],
    'current-context': 'bench',
  };
  const files = {
    'ca.crt': server.ca,
    'server.crt': server.cert,
    'server.key': server.key,
    'client.crt': client.cert,
    'client.key': client.key,
    kubeconfig: JSON.stringify(kubeconfig),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text, { mode: 0o600 });
  return { host: HOST, port, ...client };
}

export const etcdUrlOf = ({ etcd }: Ports): string => `http://${HOST}:${etcd}`;

/** The flags in which envtest differs from the comparison of throughput. */
const NOT_IN_ENVTEST = /^--(service-cluster-ip-range|disable-admission|enable-priority|max-)/;

/** The settings of controller-runtime 0.25's envtest. */
export function envtestFlagsOf(folder: string, ports: Ports): Record<KubernetesBinary, readonly string[]> {
  const flags = flagsOf(folder, ports);
  return {
    ...flags,
    etcd: [...flags.etcd, '--unsafe-no-fsync=true'],
    'kube-apiserver': [
      ...flags['kube-apiserver'].filter((flag) => !NOT_IN_ENVTEST.test(flag)),
      '--service-cluster-ip-range=10.0.0.0/24',
      '--disable-admission-plugins=ServiceAccount',
      '--allow-privileged=true',
    ],
  };
}

export function flagsOf(folder: string, ports: Ports): Record<KubernetesBinary, readonly string[]> {
  const file = (name: string) => path.join(folder, name);
  const [etcd, peer] = [etcdUrlOf(ports), `http://${HOST}:${ports.peer}`];
  const ofClients = [
    `--kubeconfig=${file('kubeconfig')}`,
    '--secure-port=0',
    '--leader-elect=false',
    '--kube-api-qps=10000',
    '--kube-api-burst=10000',
  ];
  return {
    etcd: [
      `--data-dir=${file('etcd')}`,
      `--listen-client-urls=${etcd}`,
      `--advertise-client-urls=${etcd}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=default=${peer}`,
    ],
    'kube-apiserver': [
      `--etcd-servers=${etcd}`,
      `--bind-address=${HOST}`,
      `--advertise-address=${HOST}`,
      `--secure-port=${ports.api}`,
      '--endpoint-reconciler-type=none',
      '--service-cluster-ip-range=10.96.0.0/16',
      `--client-ca-file=${file('ca.crt')}`,
      `--tls-cert-file=${file('server.crt')}`,
      `--tls-private-key-file=${file('server.key')}`,
      '--service-account-issuer=https://localhost',
      `--service-account-key-file=${file('server.key')}`,
      `--service-account-signing-key-file=${file('server.key')}`,
      '--authorization-mode=RBAC',
      '--disable-admission-plugins=TaintNodesByCondition',
      '--enable-priority-and-fairness=false',
      '--max-requests-inflight=0',
      '--max-mutating-requests-inflight=0',
    ],
    'kube-controller-manager': [
      ...ofClients,
      '--controllers=*,-node-lifecycle-controller',
      `--root-ca-file=${file('ca.crt')}`,
      `--concurrent-job-syncs=${WORKERS}`,
    ],
    'kube-scheduler': ofClients,
  };
}

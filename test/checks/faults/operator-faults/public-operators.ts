/** The sweeps of current releases of public operators. The command was not developed with these. */
import { rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { anObject } from '../../../harness/addons/manifests.js';
import { CERT_MANAGER } from '../../../harness/programs/acme-programs.js';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { goModuleSource } from '../../../harness/programs/go-modules.js';
import { caseOnKubernetes } from './kubernetes/cluster-program.js';
import type { Sweep } from './sweeps.js';
import { DIRECTORY, writeJson } from './write-json.js';

const JOB_SET = 'sigs.k8s.io/jobset@v0.13.0';
const PROMETHEUS_OPERATOR = 'github.com/prometheus-operator/prometheus-operator';
/** cert-manager issues a certificate again and again until its cache has the Secret that it has written. */
const REPEATED_ISSUANCE = /in lag:\d:secrets: .*status.revision is/s;
/** JobSet ignores a finished set, so this stays true if the Jobs finish while its status updates conflict. */
const STALE_STARTUP = /in lag:1:jobsets.*StartupPolicyInProgress/;

const apply = (name: string, ...items: object[]) => ({
  apply: writeJson(`${name}.json`, { apiVersion: 'v1', kind: 'List', items }),
});

/** It has the values that the operator's webhook would add. */
function aJobSet(suspend: boolean, runsFor: string): object {
  const pod = { restartPolicy: 'OnFailure', containers: [{ name: 'work', image: 'work:1' }] };
  const metadata = { annotations: { 'simulated.troupe.dev/exit-after': runsFor } };
  const job = { completionMode: 'Indexed', completions: 1, parallelism: 1, template: { metadata, spec: pod } };
  const spec = {
    suspend,
    successPolicy: { operator: 'All' },
    startupPolicy: { startupPolicyOrder: 'InOrder' },
    network: { enableDNSHostnames: true, publishNotReadyAddresses: true },
    replicatedJobs: ['driver', 'worker'].map((name) => ({ name, replicas: 1, template: { spec: job } })),
  };
  return anObject('jobset.x-k8s.io/v1alpha2', 'JobSet', 'train', { spec });
}

export async function jobSetSweeps(): Promise<Sweep[]> {
  const setup = [path.join(await goModuleSource(JOB_SET), 'config/components/crd/bases')];
  const running = apply('jobset-running', aJobSet(false, 'never'));
  const suspending = [running, apply('jobset-suspended', aJobSet(true, 'never')), running, { delete: 'jobset/train' }];
  const finishing = [apply('jobset-brief', aJobSet(false, '1s'))];
  const settings = writeJson('jobset-settings.json', {
    apiVersion: 'config.jobset.x-k8s.io/v1alpha1',
    kind: 'Configuration',
    webhook: { port: -1 },
    leaderElection: { resourceNamespace: 'kube-system' },
    internalCertManagement: { enable: false },
  });
  const program = await buildGoProgram({ module: JOB_SET, sharesLibraries: true });
  const command = [program, `--config=${settings}`, '--metrics-bind-address=0', '--health-probe-bind-address=0'];
  const suspends = ['--scenario', writeJson('jobset-suspends.json', { setup, steps: suspending })];
  const finishes = ['--scenario', writeJson('jobset-finishes.json', { setup, steps: finishing })];
  const confirming = [...finishes, ...(await caseOnKubernetes('lag:1:jobsets.jobset.x-k8s.io'))];
  return [
    { title: 'JobSet finishes on Kubernetes', flags: confirming, command, expected: [STALE_STARTUP], isRace: true },
    { title: 'JobSet finishes', flags: finishes, command, expected: [], allowed: [STALE_STARTUP] },
    { title: 'JobSet is suspended', flags: suspends, command, expected: [] },
  ];
}

export async function certManagerSweeps(): Promise<Sweep[]> {
  const issuer = anObject('cert-manager.io/v1', 'Issuer', 'own', { spec: { selfSigned: {} } });
  const aCertificate = (name: string): object => {
    const spec = {
      secretName: 'shop',
      dnsNames: [name],
      privateKey: { algorithm: 'ECDSA' },
      issuerRef: { name: 'own' },
    };
    return anObject('cert-manager.io/v1', 'Certificate', 'shop', { spec });
  };
  const until = { condition: 'certificate/shop', type: 'Ready' };
  const setup = [path.join(await goModuleSource(CERT_MANAGER.module), 'deploy/crds')];
  const steps = [
    { ...apply('certificate-a', issuer, aCertificate('a.shop.test')), until },
    { ...apply('certificate-b', aCertificate('b.shop.test')), until },
  ];
  const deletion = { delete: 'certificate/shop' };
  const flags = ['--scenario', writeJson('cert-manager.json', { setup, steps: [...steps, deletion] })];
  const issuing = writeJson('cert-manager-issues.json', { setup, steps });
  // The launcher's name selects the component.
  const program = path.join(DIRECTORY, 'controller');
  rmSync(program, { force: true });
  symlinkSync(await buildGoProgram(CERT_MANAGER), program);
  const line = 'exec "$0" --kubeconfig "$KUBECONFIG" --internal-healthz-listen-address=127.0.0.1:0';
  const command = ['sh', '-c', line, program];
  const expected = [REPEATED_ISSUANCE];
  const confirming = ['--scenario', issuing, ...(await caseOnKubernetes('lag:1:secrets'))];
  return [
    { title: 'cert-manager on Kubernetes', flags: confirming, command, expected },
    { title: 'cert-manager', flags, command, expected },
  ];
}

export async function prometheusSweeps(): Promise<Sweep[]> {
  const monitoring = (kind: string, spec: object) => anObject('monitoring.coreos.com/v1', kind, 'shop', { spec });
  const aServer = (shards: number) => monitoring('Prometheus', { shards, serviceMonitorSelector: {} });
  const monitor = monitoring('ServiceMonitor', { selector: {}, endpoints: [{ port: 'web' }] });
  const setup = [path.join(await goModuleSource(PROMETHEUS_OPERATOR), 'example/prometheus-operator-crd')];
  const steps = [
    apply('prometheus-two-shards', aServer(2)),
    apply('prometheus-one-shard', aServer(1), monitor),
    { delete: 'prometheus/shop' },
  ];
  const flags = ['--scenario', writeJson('prometheus.json', { setup, steps })];
  const program = await buildGoProgram({ module: PROMETHEUS_OPERATOR, directory: 'cmd/operator' });
  return [
    { title: 'Prometheus Operator', flags, command: [program, '--web.listen-address=127.0.0.1:0'], expected: [] },
  ];
}

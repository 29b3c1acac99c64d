/**
 * `npm run check -- csi` builds the CSI driver from Kubernetes' own tests and the standard sidecars, and runs the tests
 * that use them.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { goModuleSource } from '../../../harness/programs/go-modules.js';
import { root } from '../../../harness/source-rules.js';

const MODULE = 'test/checks/node/csi/driver';
const VENDOR = 'github.com/kubernetes-csi';
/** Go modules by binary name. */
const SIDECARS = {
  'csi-provisioner': 'external-provisioner/v6',
  'csi-attacher': 'external-attacher/v4',
  'csi-resizer': 'external-resizer/v2',
  'csi-snapshotter': 'external-snapshotter/v8',
  'snapshot-controller': 'external-snapshotter/v8',
  'csi-node-driver-registrar': 'node-driver-registrar',
  livenessprobe: 'livenessprobe',
};
/** The sidecars need a newer CSI specification than Kubernetes has. */
const BUILD = {
  from: MODULE,
  kubernetesLibraries: { except: ['github.com/container-storage-interface/spec'] },
};
/** Each list is one run. The two clusters cannot share a run, because each needs /var/lib/kubelet for itself. */
const RUNS = [
  ['test/checks/node/csi/sidecars.test.ts', 'test/contract/csi-volumes.test.ts'],
  ['test/checks/node/csi/snapshots.test.ts'],
];

const programs = path.join(root, 'build', 'csi-programs');

for (const [program, module] of Object.entries(SIDECARS)) {
  if (existsSync(path.join(programs, program))) continue;
  await buildGoProgram({ ...BUILD, name: `csi-programs/${program}`, main: `${VENDOR}/${module}/cmd/${program}` });
}
await buildGoProgram({ ...BUILD, name: 'csi-programs/driver' });
for (const name of ['csi-provisioner', 'csi-attacher', 'csi-resizer'] as const)
  writeManifest(name, [`${await sourceOf(SIDECARS[name])}/deploy/kubernetes/rbac.yaml`]);
writeManifest('snapshots', [
  ...globSync(`${await sourceOf('external-snapshotter/client/v8')}/config/crd/*snapshot*.yaml`),
  ...globSync(
    `${await sourceOf('external-snapshotter/v8')}/deploy/kubernetes/*/rbac-{csi-snapshotter,snapshot-controller}.yaml`,
  ),
]);
const requested = process.argv.slice(2);
const runner = path.join(root, 'build', 'tools', 'test-runner', 'run-tests.js');
const env = { ...process.env, TROUPE_CSI_PROGRAMS: programs };
for (const tests of requested.length > 0 ? [requested] : RUNS)
  execFileSync(process.execPath, [runner, '--timeout=15m', ...tests], { stdio: 'inherit', env });

function sourceOf(module: string): Promise<string> {
  const [, after] = readFileSync(path.join(root, MODULE, 'go.mod'), 'utf8').split(`${VENDOR}/${module} `);
  return goModuleSource(`${VENDOR}/${module}@${after!.split('\n')[0]}`);
}

/** Joins upstream manifests. */
function writeManifest(name: string, files: readonly string[]): void {
  writeFileSync(path.join(programs, `${name}.yaml`), files.map((file) => readFileSync(file, 'utf8')).join('\n---\n'));
}

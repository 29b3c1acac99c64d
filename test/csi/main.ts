/**
 * `npm run check:csi` builds the CSI driver from Kubernetes' own tests and the standard sidecars, and runs the tests
 * that use them.
 */
import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { onPath } from '../../server/node/docker-engine.js';
import { goProgram } from '../harness/go-program.js';

const VENDORS = 'github.com/kubernetes-csi';
/** Go modules by binary name. */
const SIDECARS = {
  'csi-provisioner': 'external-provisioner/v6@v6.4.1',
  'csi-attacher': 'external-attacher/v4@v4.13.1',
  'csi-resizer': 'external-resizer/v2@v2.3.1',
  'csi-node-driver-registrar': 'node-driver-registrar@v1.3.1-0.20261123145223-94d9281501c9',
  livenessprobe: 'livenessprobe@v1.1.1-0.20261123145223-11bc0d8e45f8',
};
/** Link statically: the sidecars' containers have no shared libraries. */
const WITHOUT_LIBRARIES = ['-ldflags', '-linkmode external -extldflags -static'];
const TESTS = ['test/csi', 'test/contract/csi-volumes.test.ts'];

const buildFolder = path.resolve(import.meta.dirname, '..', '..');
const root = path.resolve(buildFolder, '..');
const programs = path.join(buildFolder, 'csi-programs');

if (!onPath('go') || process.getuid?.() !== 0) {
  process.stderr.write('troupe: this check requires root and Go 1.26 or later\n');
  process.exit(1);
}
mkdirSync(programs, { recursive: true });
for (const [program, module] of Object.entries(SIDECARS)) buildSidecar(program, module);
buildSnapshotter();
buildDriver();
const asked = process.argv.slice(2);
const line = [
  path.join(buildFolder, 'tools', 'test-runner', 'run-tests.js'),
  '--timeout=15m',
  ...(asked.length > 0 ? asked : TESTS),
];
execFileSync(process.execPath, line, { stdio: 'inherit', env: { ...process.env, TROUPE_CSI_PROGRAMS: programs } });

/**
 * Throws with the command's output on failure. The linker's warnings about user name lookups are harmless: these
 * binaries do none.
 */
function go(cwd: string, ...args: readonly string[]): string {
  return execFileSync('go', args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}

/** Also copies the sidecar's upstream RBAC manifest next to the binary. */
function buildSidecar(program: string, module: string): void {
  const made = path.join(programs, program);
  if (existsSync(made)) return;
  const { Dir: source } = JSON.parse(go(root, 'mod', 'download', '-json', `${VENDORS}/${module}`)) as { Dir: string };
  go(source, 'build', ...WITHOUT_LIBRARIES, '-o', made, `./cmd/${program}`);
  const rights = path.join(source, 'deploy', 'kubernetes', 'rbac.yaml');
  if (existsSync(rights)) copyFileSync(rights, `${made}.yaml`);
}

/** Also writes the upstream CRDs and RBAC manifests to `snapshots.yaml`. */
function buildSnapshotter(): void {
  const [module, client] = ['v8', 'client/v8'].map((name) => `${VENDORS}/external-snapshotter/${name}`);
  for (const program of ['csi-snapshotter', 'snapshot-controller'])
    if (!existsSync(path.join(programs, program)))
      goProgram(`csi-programs/${program}`, 'test/csi/snapshotter', `${module}/cmd/${program}`);
  const versions = readFileSync(path.join(root, 'test', 'csi', 'snapshotter', 'go.mod'), 'utf8');
  const sourceOf = (name: string): string =>
    JSON.parse(go(root, 'mod', 'download', '-json', `${name}@${versions.split(`${name} `)[1]!.split('\n')[0]}`)).Dir;
  const [source, definitions] = [sourceOf(module!), path.join(sourceOf(client!), 'config', 'crd')];
  const files = [
    ...globSync(`${definitions}/*snapshot*.yaml`),
    ...['csi-snapshotter', 'snapshot-controller'].map(
      (name) => `${source}/deploy/kubernetes/${name}/rbac-${name}.yaml`,
    ),
  ];
  writeFileSync(path.join(programs, 'snapshots.yaml'), files.map((file) => readFileSync(file, 'utf8')).join('\n---\n'));
}

/** Uses the same module versions as the other tests that build Kubernetes code. */
function buildDriver(): void {
  const versions = path.join(programs, 'driver.mod');
  copyFileSync(path.join(root, 'test', 'oracle', 'kubernetes', 'kubelet', 'go.mod'), versions);
  const made = path.join(programs, 'driver');
  go(path.join(root, 'test', 'csi', 'driver'), 'build', '-mod=mod', `-modfile=${versions}`, '-o', made, '.');
}

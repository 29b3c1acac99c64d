/**
 * `npm run check -- sdk`: installs the packed package in an empty project, and runs the SDK's tests with it, first
 * against Troupe and then against kube-apiserver. Before that, `troupe extension test` must find the planted bugs.
 * `bugs`, `troupe` or `kubernetes` as the argument selects one part.
 */
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { Progress } from '../../../../server/process/progress.js';
import { reportSkip, selectParts } from '../../runner/parts.js';
import { sweepPlantedBugs } from '../extension-bugs/planted-bugs.js';
import { findApiServer } from '../../../harness/programs/kubernetes/programs.js';
import { root } from '../../../harness/source-rules.js';

const PARTS = ['bugs', 'troupe', 'kubernetes'];
const run = promisify(execFile);
const progress = new Progress();

async function installPackage(project: string): Promise<void> {
  const packed = await run('npm', ['pack', '--silent', '--pack-destination', project], { cwd: root });
  writeFileSync(path.join(project, 'package.json'), '{}');
  const flags = ['--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error'];
  await run('npm', ['install', ...flags, `./${packed.stdout.trim().split('\n').at(-1)}`], { cwd: project });
}

function runTests(files: readonly string[], env: NodeJS.ProcessEnv): void {
  const runner = path.join(root, 'build', 'tools', 'test-runner', 'run-tests.js');
  const args = [runner, '--timeout=30m', ...files];
  const { status } = spawnSync(process.execPath, args, { stdio: 'inherit', env: { ...process.env, ...env } });
  if (status !== 0) process.exitCode = 1;
}

async function check(parts: readonly string[]): Promise<void> {
  if (parts.includes('bugs')) await sweepPlantedBugs((line) => progress.print(line));
  if (parts.every((part) => part === 'bugs')) return;
  const project = mkdtempSync(path.join(tmpdir(), 'troupe-project-'));
  process.on('exit', () => rmSync(project, { recursive: true, force: true }));
  await progress.step('Installing the packed package in an empty project', () => installPackage(project));
  const env = { TROUPE_TEST_PROJECT: project };
  if (parts.includes('troupe'))
    runTests(['test/checks/api/sdk/package.test.ts', 'test/checks/api/sdk/deployed.test.ts'], env);
  if (!parts.includes('kubernetes')) return;
  // KUBEBUILDER_ASSETS is envtest's directory with etcd and kube-apiserver.
  const programs = process.env['KUBEBUILDER_ASSETS'] ?? (await findApiServer(progress));
  const files = ['operator', 'commands', 'updates'].map((name) => `test/checks/api/sdk/${name}.test.ts`);
  if (programs) runTests(files, { ...env, TROUPE_TEST_KUBERNETES: programs });
  else reportSkip('kube-apiserver', 'needs KUBEBUILDER_ASSETS, or Debian with micromamba or Go');
}

await check(selectParts(PARTS, process.argv.slice(2))).catch((error: Error) => {
  progress.print(`troupe: ${error.message}`);
  process.exitCode = 1;
});

/**
 * `npm run check -- real-clients` installs OpenTofu from conda-forge and Ansible from PyPI, and runs the tests that use
 * them. Further arguments go to ava.
 */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { Progress } from '../../../../server/process/progress.js';

const CONDA = ['opentofu=1.11.5', 'terraform-provider-kubernetes=3.1.0', 'python=3.12', 'pip'];
const PYPI = ['ansible==12.3.0', 'kubernetes==37.0.3'];

const build = path.resolve(import.meta.dirname, '../../../..');
const prefix = path.join(build, 'real-clients');
const program = (name: string): string => path.join(prefix, 'bin', name);
const run = promisify(execFile);
const progress = new Progress();

const installFromConda = () => run('micromamba', ['create', '-qy', '-p', prefix, '-c', 'conda-forge', ...CONDA]);
const installFromPypi = () => run(program('python'), ['-m', 'pip', 'install', '-q', '--no-compile', ...PYPI]);

if (!existsSync(program('tofu'))) await progress.step('Installing OpenTofu from conda-forge', installFromConda);
await progress.step('Installing Ansible from PyPI', installFromPypi);
const runner = path.join(build, 'tools', 'test-runner', 'run-tests.js');
const line = [runner, '--timeout=20m', ...process.argv.slice(2), 'test/checks/api/real-clients'];
const env = { ...process.env, TROUPE_REAL_CLIENTS: prefix };
process.exitCode = spawnSync(process.execPath, line, { stdio: 'inherit', env }).status ?? 1;

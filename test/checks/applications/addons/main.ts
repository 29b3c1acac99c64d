/** `npm run check -- addons DIR` runs the tests with the chart archives in DIR. It downloads nothing. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { simulatedAddons } from './simulated-addons.js';

const directory = path.resolve(process.env['INIT_CWD'] ?? '.', process.argv[2] ?? 'build/addon-charts');
const missing = simulatedAddons.filter(
  ({ name, version }) => !existsSync(path.join(directory, `${name}-${version}.tgz`)),
);
if (missing.length > 0) {
  const pulls = missing.map(({ archiveUrl }) => `helm pull ${archiveUrl}`);
  process.stderr.write(`troupe: chart archives are missing. In ${directory}, run:\n${pulls.join('\n')}\n`);
  process.exit(1);
}
const runner = path.resolve(import.meta.dirname, '../../../..', 'tools', 'test-runner', 'run-tests.js');
const env = { ...process.env, TROUPE_ADDON_CHARTS: directory };
const { status } = spawnSync(process.execPath, [runner, '--timeout=10m', 'test/checks/applications/addons'], {
  stdio: 'inherit',
  env,
});
process.exitCode = status ?? 1;

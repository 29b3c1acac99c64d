import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import test from 'ava';
import { inspectHostPaths } from '../../../../../features/backups/snapshot/host-paths.js';
import { holdsFile } from '../../../../../node-agent/volumes/held-host-paths.js';

test('a node reports an empty host path, and refuses one whose restore has not finished', async (t) => {
  const home = realpathSync(mkdtempSync(`${tmpdir()}/troupe-host-paths-`));
  t.teardown(() => rmSync(home, { recursive: true }));
  const [dataDirectory, path] = [`${home}/troupe`, `${home}/site`];
  for (const directory of [dataDirectory, path]) mkdirSync(directory);
  const context = { dataDirectory, disk() {}, agent: { pods: () => [] } };
  const inspect = () => inspectHostPaths({ paths: [path], target: 's3:bucket' }, context as never);
  t.deepEqual(await inspect(), [{ kind: 'present', isEmpty: true }]);
  writeFileSync(`${path}/.keep`, '');
  t.deepEqual(await inspect(), [{ kind: 'present', isEmpty: false }]);
  writeFileSync(holdsFile(dataDirectory), JSON.stringify([{ namespace: 'shop', path, message: '' }]));
  t.deepEqual(await inspect(), [{ kind: 'refused', message: 'its restore has not finished' }]);
});

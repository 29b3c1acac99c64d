import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import test from 'ava';
import { inspectHostPaths, locateHostPath } from '../../../../../features/backups/snapshot/host-paths.js';
import { holdsFile } from '../../../../../node-agent/volumes/held-host-paths.js';

test('a node reports an empty host path, and refuses one whose restore has not finished in the same namespace', async (t) => {
  const home = realpathSync(mkdtempSync(`${tmpdir()}/troupe-host-paths-`));
  t.teardown(() => rmSync(home, { recursive: true }));
  const [dataDirectory, path] = [`${home}/troupe`, `${home}/site`];
  for (const directory of [dataDirectory, path]) mkdirSync(directory);
  const context = { dataDirectory, disk() {}, agent: { pods: () => [] } };
  const inspect = () => inspectHostPaths({ paths: [path], target: 's3:bucket' }, context as never);
  t.deepEqual(await inspect(), [{ kind: 'present', isEmpty: true }]);
  writeFileSync(`${path}/.keep`, '');
  t.deepEqual(await inspect(), [{ kind: 'present', isEmpty: false }]);
  const hold = { namespace: 'team', path: `${path}/missing`, message: '' };
  writeFileSync(holdsFile(dataDirectory), JSON.stringify([hold]));
  const locate = (namespace: string) =>
    locateHostPath({ namespace, volume: 'site', access: { target: 's3:bucket' } } as never, path, context as never);
  await t.throwsAsync(locate('team'), { message: /its restore has not finished/ });
  t.deepEqual(await inspect(), [{ kind: 'present', isEmpty: false }]);
  t.like(await locate('shop'), { path });
});

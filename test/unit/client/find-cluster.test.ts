import { chownSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { findCluster } from '../../../client/find-cluster.js';
import { unclaimedVolumes } from '../../../node-agent/volumes/unclaimed-names.js';
import { claimedVolumes, imageVolumes } from '../../../node-agent/volumes/volume-directories.js';

const asRoot = process.getuid?.() === 0 ? test.serial : test.serial.skip;

/** Creates empty files, and changes to the directory `a/b` beside them. Returns the root. */
function enterTree(t: ExecutionContext, files: readonly string[]): string {
  const root = realpathSync(mkdtempSync(path.join(tmpdir(), 'troupe-find-')));
  t.teardown(() => {
    process.chdir(tmpdir());
    rmSync(root, { recursive: true });
  });
  for (const file of files) {
    mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
    writeFileSync(path.join(root, file), '');
  }
  mkdirSync(path.join(root, 'a', 'b'), { recursive: true });
  process.chdir(path.join(root, 'a', 'b'));
  delete process.env['KUBECONFIG'];
  return root;
}

test.serial('the nearest directory that holds a cluster is found', (t) => {
  const root = enterTree(t, ['.troupe/cluster-id', 'a/.troupe/cluster-id', 'a/b/.troupe/node/cluster-id']);
  t.like(findCluster({}), { data: `${root}/a/.troupe`, place: 'parentDirectory' });
});

asRoot("another user's directory is passed over, unless that user ran sudo (needs root)", (t) => {
  const root = enterTree(t, ['.troupe/cluster-id', 'a/.troupe/admin.kubeconfig']);
  chownSync(`${root}/a/.troupe`, 65_534, 65_534);
  t.is(findCluster({})?.data, `${root}/.troupe`);
  process.env['SUDO_UID'] = '65534';
  t.is(findCluster({})?.data, `${root}/a/.troupe`);
});

asRoot("the working directory's cluster is refused if another user has a file in it (needs root)", (t) => {
  const root = enterTree(t, ['.troupe/cluster-id', 'a/b/.troupe/cluster-id', 'a/b/.troupe/last-start.json']);
  chownSync(`${root}/a/b/.troupe/last-start.json`, 65_533, 65_533);
  t.throws(() => findCluster({}), { message: /a\/b\/\.troupe belongs to user 65533: .* --data/ });
  t.is(findCluster({ data: '.troupe' })?.data, `${root}/a/b/.troupe`);
});

test.serial('a directory in any kind of pod volume is skipped, regardless of its owner', (t) => {
  const volumes = ['pods', claimedVolumes, unclaimedVolumes, imageVolumes].map((kind) => `.troupe/${kind}/data`);
  const planted = volumes.flatMap((volume) => [`${volume}/.troupe/cluster-id`, `${volume}/src/file`]);
  const root = enterTree(t, ['.troupe/cluster-id', ...planted]);
  for (const volume of volumes) {
    process.chdir(path.join(root, volume, 'src'));
    t.is(findCluster({})?.data, `${root}/.troupe`, volume);
  }
});

test.serial("KUBECONFIG leads to a data directory only if its first file is the cluster's own", (t) => {
  const root = enterTree(t, ['data/cluster-id', 'data/admin.kubeconfig', 'data/jane', 'copy/admin.kubeconfig']);
  const dataOf = (...files: string[]): string | undefined => {
    process.env['KUBECONFIG'] = files.map((file) => path.join(root, file)).join(path.delimiter);
    return findCluster({})?.data;
  };
  t.is(dataOf('missing', 'data/admin.kubeconfig', 'data/jane'), `${root}/data`);
  t.is(dataOf('data/jane', 'data/admin.kubeconfig'), undefined);
  t.is(dataOf('copy/admin.kubeconfig'), undefined);
});

test.serial("--data with a fleet's data directory, as `troupe status` shows it, selects the fleet", (t) => {
  const root = enterTree(t, []);
  const fleet = path.join(root, 'fleet.json');
  writeFileSync(fleet, JSON.stringify({ data: `${root}/machine` }));
  t.deepEqual(findCluster({ fleet, data: '../../machine' }), {
    kubeconfigs: [`${root}/admin.kubeconfig`],
    fleet,
    place: 'flag',
  });
  t.is(findCluster({ fleet, data: '../../other' })?.fleet, undefined);
});

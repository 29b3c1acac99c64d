/** A backup written by a released version is still accepted and contains every object. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { verifyBackup, backedUpSecrets } from '../../fleet/backup/backup-file.js';
import { findFormatMismatch } from '../../schemas/release.js';
import { whyNoRedis } from '../harness/cluster/redis-server.js';
import { aGateway } from '../harness/stage/on-stage.js';
import { allObjects } from '../harness/releases/all-objects.js';
import { changesOf } from './changes.js';
import { backupOf, objectsOf, releasesWithBackup } from '../harness/releases/release.js';
import { controlPlaneOnRedis, loadedRedis } from '../contract/released-stores.js';

const why = whyNoRedis();
const check = why ? (title: string) => test.skip(`${title} (skipped: ${why})`, () => {}) : test;

test('there is a released backup', (t) => t.true(releasesWithBackup.includes('cc81587')));

for (const release of releasesWithBackup)
  check(`the backup of ${release} contains its keys and every object unchanged`, async (t) => {
    const folder = mkdtempSync(path.join(tmpdir(), 'troupe-released-'));
    t.teardown(() => rmSync(folder, { recursive: true, force: true }));
    const file = path.join(folder, 'cluster.backup');
    writeFileSync(file, backupOf(release));
    const { metadata, storeOffset } = await verifyBackup(file);
    t.is(findFormatMismatch(metadata.format!), undefined);
    for (const name of backedUpSecrets) t.truthy(metadata.secrets[name], name);

    const store = path.join(folder, 'appendonlydir');
    mkdirSync(store);
    writeFileSync(path.join(store, 'appendonly.aof.1.base.rdb'), readFileSync(file).subarray(storeOffset));
    writeFileSync(path.join(store, 'appendonly.aof.manifest'), 'file appendonly.aof.1.base.rdb seq 1 type b\n');
    const plane = await controlPlaneOnRedis(t, await loadedRedis(store), metadata.fleet.cluster);
    const before = objectsOf(release, 'backup');
    t.true(before.length > 100);
    // The list was taken just after the backup, while the nodes went on renewing their leases.
    const changes = changesOf(before, await allObjects(aGateway(plane)));
    t.deepEqual(
      changes.filter((line) => !/^Lease \S+ spec\.renewTime$/.test(line)),
      [],
    );
  });

/**
 * Every store of every release is migrated by processes that each die after one more write. The last one must finish
 * the migration, and every stored object must still be there.
 */
import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { MemoryBus } from '../../bus/memory-bus.js';
import { verifyBackup } from '../../fleet/backup/backup-file.js';
import { objectSteps, sharedStoreSteps, storeSteps } from '../../migrations/steps/all-steps.js';
import { runSteps, stepRecordOf } from '../../migrations/steps/run-steps.js';
import type { SharedStoreContext } from '../../migrations/steps/storage-format.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import { LmdbStore } from '../../runtime/snapshots/lmdb-store.js';
import { ClusterFormat } from '../../runtime/snapshots/redis/cluster-format.js';
import type { CommitEntry, SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { ENFORCED } from '../../schemas/kinds/core/enforcement.js';
import { ControlPlane } from '../../server/control-plane/control-plane.js';
import { loadEncryption } from '../../server/control-plane/encryption.js';
import { ObjectMigration } from '../../server/control-plane/object-migration.js';
import { actorTypes } from '../../server/wiring/cluster-actors.js';
import { createContainer } from '../../server/wiring/wiring.js';
import { openRedisStore } from '../contract/redis-stage.js';
import { loadedRedis } from '../contract/released-stores.js';
import { whyNoRedis } from '../harness/cluster/redis-server.js';
import { backupOf, directoryOf, releases, releasesWithBackup } from '../harness/releases/release.js';

const ports = { clock: new SystemClock(), random: new SystemRandom(), turn: new SystemTurn(), logger: silentLogger };

interface ReleasedStore {
  open(incarnation: string): Promise<SnapshotStore>;
  /** Only Redis has one. */
  openFormat?(): Promise<ClusterFormat>;
}

const STORE_PATH = /(store)\/data\.mdb$|(appendonlydir)\/$/;

function storesIn(archive: string): string[] {
  const names = execFileSync('tar', ['-tzf', archive], { encoding: 'utf8', maxBuffer: Infinity }).split('\n');
  return names.filter((name) => STORE_PATH.test(name));
}

function temporaryDirectory(t: ExecutionContext): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-released-'));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

async function embeddedStore(root: string, file: string): Promise<ReleasedStore> {
  const [encryptionConfig] = globSync(path.join(root, 'var/lib/*/encryption.yaml'));
  const encryption = await loadEncryption({ encryptionConfig });
  const directory = path.dirname(path.join(root, file));
  return {
    open: async (incarnation) =>
      encryption.wrap(await LmdbStore.open({ ...ports, directory, incarnation, limits: encryption.limits }), ports),
  };
}

async function redisStore(t: ExecutionContext, appendOnlyDirectory: string): Promise<ReleasedStore> {
  const server = await loadedRedis(appendOnlyDirectory);
  t.teardown(() => server.end());
  const [key] = await server.control.keys('{*/}:cluster');
  const cluster = key!.slice(1, key!.indexOf('/'));
  return {
    async open(incarnation) {
      const store = await openRedisStore(server, { incarnation, cluster });
      await store.bumpGeneration(await store.types(), 0); // As the first host does after a Redis restart.
      return store;
    },
    openFormat: () => ClusterFormat.open({ ...ports, url: server.url, cluster }),
  };
}

/** Runs what a start runs. Dies after the first write that no earlier run has made, and then resolves with false. */
async function migrateUntilKilled(released: ReleasedStore, written: Set<string>): Promise<boolean> {
  const incarnation = `life-${written.size}~1`;
  const opened = await released.open(incarnation);
  const killed = Promise.withResolvers<false>();
  async function dieAfter<T>(write: Promise<T>, names: string[]): Promise<T> {
    const result = await write;
    if (names.every((name) => written.has(name))) return result;
    for (const name of names) written.add(name);
    killed.resolve(false);
    return new Promise(() => {});
  }
  const keysOf = (batches: ReadonlyMap<string, readonly CommitEntry[]>) =>
    [...batches].flatMap(([type, entries]) =>
      entries.flatMap(({ key, write }) => (write.kind === 'put' ? `${type} ${key}` : [])),
    );
  const dying: Partial<SnapshotStore> = {
    putRecordIfAbsent: (name, bytes) => dieAfter(opened.putRecordIfAbsent(name, bytes), [name]),
    commitAll: (batches) => dieAfter(opened.commitAll(batches), keysOf(batches)),
  };
  const store = new Proxy(opened, {
    get: (target: any, name: keyof SnapshotStore) => dying[name] ?? target[name]?.bind?.(target),
  });
  const withFormat: SharedStoreContext['withFormat'] = async (work) => {
    const format = await released.openFormat!();
    await dieAfter(
      work(format).finally(() => format.close()),
      ['format'],
    );
  };
  const plane = createContainer({ ...ports, incarnation, store, bus: new MemoryBus() }).resolve(ControlPlane);
  const client = plane.clients.clientForMigrations();
  const objects = new ObjectMigration({ ...ports, store, caches: plane.caches, client });
  async function migrate(): Promise<true> {
    await (released.openFormat ? runSteps(sharedStoreSteps, { store, withFormat }) : runSteps(storeSteps, { store }));
    await plane.start(actorTypes);
    await objects.start();
    return true;
  }
  const isDone = await Promise.race([migrate(), killed.promise]);
  objects.stop();
  plane.stop();
  await opened.close();
  return isDone;
}

/** Returns each stored object's text, by type and key. */
async function readObjects(store: SnapshotStore): Promise<Map<string, string>> {
  const objects = new Map<string, string>();
  for (const type of await store.types())
    for await (const page of store.load(type))
      for (const { key, bytes } of page) objects.set(`${type} ${key}`, Buffer.from(bytes).toString());
  return objects;
}

async function inspect<T>(released: ReleasedStore, read: (store: SnapshotStore) => Promise<T>): Promise<T> {
  const store = await released.open('inspector~1');
  return read(store).finally(() => store.close());
}

const KUBE_SYSTEM = 'namespaces kube-system';
const PROPOSAL = 'secrets kube-system/troupe-proposed-bindings';

async function survivesKills(t: ExecutionContext, release: string, released: ReleasedStore): Promise<void> {
  const before = await inspect(released, readObjects);
  t.true(before.size > 100);
  const written = new Set<string>();
  while (!(await migrateUntilKilled(released, written)));

  const steps = [...(released.openFormat ? sharedStoreSteps : storeSteps), ...objectSteps];
  const records = steps.map(({ name }) => stepRecordOf(name));
  t.deepEqual(
    records.filter((record) => !written.has(record)),
    [],
    'a process died after each step',
  );
  const after = await inspect(released, readObjects);
  const changed = [...new Set([...before.keys(), ...after.keys()])].filter((key) => before.get(key) !== after.get(key));
  t.deepEqual(changed, release === '531b6ce' ? [KUBE_SYSTEM, PROPOSAL] : []);
  const [{ metadata: _, ...old }, { metadata, ...now }] = [before, after].map((all) =>
    JSON.parse(all.get(KUBE_SYSTEM)!),
  );
  t.deepEqual(now, old);
  t.is(metadata.annotations[ENFORCED.annotation], 'true');
  if (!released.openFormat) return;
  const format = await released.openFormat();
  t.is(await format.inUse().finally(() => format.close()), 4);
}

function declare(title: string, isRedis: boolean, check: (t: ExecutionContext) => Promise<void>): void {
  const why = isRedis ? whyNoRedis() : undefined;
  const full = `${title} is whole after a kill at each write of its migration`;
  if (why) test.skip(`${full} (skipped: ${why})`, () => {});
  else test.serial(full, check);
}

for (const release of releases)
  for (const archive of readdirSync(directoryOf(release)).filter((name) => name.endsWith('.tar.gz'))) {
    const file = path.join(directoryOf(release), archive);
    for (const stored of storesIn(file)) {
      const isRedis = stored.endsWith('/');
      declare(`${stored} in ${archive} of ${release}`, isRedis, async (t) => {
        const root = temporaryDirectory(t);
        execFileSync('tar', ['-xzf', file, '-C', root, '--no-same-owner']);
        const released = await (isRedis ? redisStore(t, path.join(root, stored)) : embeddedStore(root, stored));
        await survivesKills(t, release, released);
      });
    }
  }

for (const release of releasesWithBackup)
  declare(`the backup of ${release}`, true, async (t) => {
    const root = temporaryDirectory(t);
    const [file, store] = [path.join(root, 'cluster.backup'), path.join(root, 'appendonlydir')];
    writeFileSync(file, backupOf(release));
    const { storeOffset } = await verifyBackup(file);
    mkdirSync(store);
    writeFileSync(path.join(store, 'appendonly.aof.1.base.rdb'), readFileSync(file).subarray(storeOffset));
    writeFileSync(path.join(store, 'appendonly.aof.manifest'), 'file appendonly.aof.1.base.rdb seq 1 type b\n');
    await survivesKills(t, release, await redisStore(t, store));
  });

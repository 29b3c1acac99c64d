/** Opens the stores of released versions with the current code. Each is a copy that is deleted when the test ends. */
import { rmSync } from 'node:fs';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import { MemoryBus } from '../../bus/memory-bus.js';
import { actorTypes } from '../../server/wiring/cluster-actors.js';
import { ControlPlane } from '../../server/control-plane/control-plane.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import { LmdbStore } from '../../runtime/snapshots/lmdb-store.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { createContainer } from '../../server/wiring/wiring.js';
import { openRedisStore } from './redis-stage.js';
import { RedisServer } from '../harness/cluster/redis-server.js';
import { type Setting, unpack } from '../harness/releases/release.js';

/** Starts a control plane on the store that serves the API but runs no controllers. */
export async function withoutControllers(
  t: ExecutionContext,
  release: string,
  setting: Setting,
): Promise<ControlPlane> {
  if (setting === 'redis') return controlPlaneOnRedis(t, await releasedRedis(release), 'troupe');
  const ports = newPorts();
  return controlPlaneOn(t, await openLmdb(t, release, ports), ports);
}

const newPorts = () => ({
  clock: new SystemClock(),
  random: new SystemRandom(),
  turn: new SystemTurn(),
  incarnation: 'opened-later~1',
});

type Ports = ReturnType<typeof newPorts>;

async function controlPlaneOn(t: ExecutionContext, store: SnapshotStore, ports: Ports): Promise<ControlPlane> {
  const container = createContainer({
    ...ports,
    store,
    bus: new MemoryBus(),
    logger: silentLogger,
  });
  const plane = container.resolve(ControlPlane);
  await plane.start(actorTypes);
  t.teardown(() => plane.stop());
  return plane;
}

async function openLmdb(t: ExecutionContext, release: string, ports: Ports): Promise<SnapshotStore> {
  const folder = unpack(release, 'embedded');
  const directory = path.join(folder, 'data', 'store');
  const store = await LmdbStore.open({ ...ports, directory, onFatal: (error) => t.fail(error.message) });
  t.teardown(async () => {
    await store.close();
    rmSync(folder, { recursive: true });
  });
  return store;
}

/** The server is stopped when the test ends. */
export async function controlPlaneOnRedis(t: ExecutionContext, server: RedisServer, cluster: string) {
  t.teardown(() => server.end());
  const ports = newPorts();
  const store = await openRedisStore(server, { incarnation: ports.incarnation, cluster });
  t.teardown(() => store.close());
  await store.bumpGeneration(await store.types(), 0); // As the first host does after a Redis restart.
  return controlPlaneOn(t, store, ports);
}

/** Starts a Redis server with the release's stored data. */
export async function releasedRedis(release: string): Promise<RedisServer> {
  const folder = unpack(release, 'redis');
  const server = await loadedRedis(path.join(folder, 'appendonlydir'));
  rmSync(folder, { recursive: true });
  return server;
}

export async function loadedRedis(appendOnlyDirectory: string): Promise<RedisServer> {
  const server = await RedisServer.start();
  await server.kill();
  server.restore(appendOnlyDirectory);
  await server.start();
  await server.control.ping(); // Returns once all data is loaded.
  return server;
}

/**
 * Lets a running process start to use several store servers. Until the cluster has a map of servers, every call goes to
 * the home server and no routing code is loaded. Noticing the map late is safe, because the home server refuses a type
 * that has left it.
 */
import type { Clock, Timer } from '../../process/clock.js';
import type { SnapshotStore } from '../snapshot-store.js';

export const STORE_MAP_RECORD = 'store-map';

const LOOK_EVERY_MS = 2_000;

type Method = (...args: unknown[]) => unknown;

/** Returns a proxy of `home`. Members beyond the SnapshotStore port always belong to `home`. */
export async function routeWhenNeeded<S extends SnapshotStore>(
  home: S,
  route: () => Promise<SnapshotStore>,
  clock: Clock,
): Promise<S> {
  let current: SnapshotStore = home;
  let looking: Promise<void> | undefined;
  let timer: Timer | undefined;
  let isClosed = false;
  const look = async (): Promise<void> => {
    if (current === home && (await home.getRecord(STORE_MAP_RECORD))) current = await route();
  };
  const lookForMap = (): Promise<void> => (looking ??= look().finally(() => (looking = undefined)));
  const poll = (): void => {
    if (current === home && !isClosed) timer = clock.after(LOOK_EVERY_MS, () => void lookForMap().then(poll, poll));
  };
  const overrides: Pick<SnapshotStore, 'bumpGeneration' | 'unreachableServers' | 'close'> = {
    async bumpGeneration(types, seenGeneration) {
      await lookForMap();
      return current.bumpGeneration(types, seenGeneration);
    },
    unreachableServers: () => current.unreachableServers?.() ?? [],
    async close() {
      isClosed = true;
      timer?.cancel();
      await looking?.catch(() => {});
      await current.close();
    },
  };
  await lookForMap();
  poll();
  const methods = new Map<PropertyKey, unknown>(Object.entries(overrides));
  return new Proxy(home, {
    get(target, name) {
      const member: unknown = methods.get(name) ?? Reflect.get(target, name, target);
      if (typeof member !== 'function' || methods.has(name)) return member;
      const forward: Method = (...args) => {
        const receiver = name in current ? current : home;
        return (Reflect.get(receiver, name) as Method).apply(receiver, args);
      };
      methods.set(name, forward);
      return forward;
    },
  });
}

/**
 * Lets a running process start to use several store servers. Until the cluster has a map of servers, every call goes to
 * the home server and no routing code is loaded. A type that leaves the home server reports `raiseDue` there, so the
 * map is looked for only then, before a generation bump, and at the start.
 */
import type { SnapshotStore } from '../snapshot-store.js';

export const STORE_MAP_RECORD = 'store-map';

type Method = (...args: unknown[]) => unknown;

/** Returns a proxy of `home`. Members beyond the SnapshotStore port always belong to `home`. */
export async function routeWhenNeeded<S extends SnapshotStore>(
  home: S,
  route: () => Promise<SnapshotStore>,
): Promise<S> {
  let current: SnapshotStore = home;
  let routing: Promise<void> | undefined;
  const lookForMap = async (): Promise<void> => {
    if (current !== home || !(await home.getRecord(STORE_MAP_RECORD))) return;
    routing ??= route()
      .then((routed) => void (current = routed))
      .finally(() => (routing = undefined));
    await routing;
  };
  const overrides: Pick<SnapshotStore, 'newest' | 'bumpGeneration'> = {
    async newest(types) {
      const asked = current;
      const found = await asked.newest(types);
      if (asked !== home || !found.values().some(({ raiseDue }) => raiseDue)) return found;
      await lookForMap();
      return current === home ? found : current.newest(types);
    },
    async bumpGeneration(types, seenGeneration) {
      await lookForMap();
      return current.bumpGeneration(types, seenGeneration);
    },
  };
  await lookForMap();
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

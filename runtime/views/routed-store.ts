/** The store as a host's caches read it: loads and log reads of pods return only the current routes. */
import type { FeedStore } from './metadata-feed.js';
import { ALL_ROUTES, isOnRoutes, ROUTED_TYPE } from './pod-routes.js';
import type { RoutedPods } from './routed-pods.js';

export function limitToRoutes(store: FeedStore, pods: RoutedPods): FeedStore {
  return {
    newest: (types) => store.newest(types),
    generations: (type) => store.generations(type),
    get: (type, key) => store.get(type, key),
    readPast: (...parameters) => store.readPast(...parameters),
    async *load(type, slots) {
      const routes = type === ROUTED_TYPE ? pods.current : ALL_ROUTES;
      for await (const page of store.load(type, slots))
        yield routes === ALL_ROUTES ? page : page.filter((snapshot) => isOnRoutes(routes, snapshot));
    },
    async readLog(type, from, entriesMax) {
      const read = await store.readLog(type, from, entriesMax);
      return type !== ROUTED_TYPE || read.kind === 'behind' ? read : { ...read, entries: pods.mask(read.entries) };
    },
  };
}

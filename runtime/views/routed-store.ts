/** The store as a host's caches read it: loads and log reads of routed types return only the current routes. */
import type { FeedStore } from './metadata-feed.js';
import { ALL_ROUTES, covers, limitToRoutes, partOf, SUMMARIES } from './pod-routes.js';
import type { RoutedType } from './routed-type.js';

export function routeReads(store: FeedStore, routed: ReadonlyMap<string, RoutedType>): FeedStore {
  return {
    newest: (types) => store.newest(types),
    generations: (type) => store.generations(type),
    get: (type, key) => store.get(type, key),
    readPast: (...parameters) => store.readPast(...parameters),
    async *load(type, slots) {
      const routes = routed.get(type)?.current ?? ALL_ROUTES;
      for await (const page of store.load(type, slots, covers(routes, SUMMARIES) ? undefined : partOf(routes)))
        yield routes === ALL_ROUTES ? page : page.flatMap((snapshot) => limitToRoutes(routes, snapshot) ?? []);
    },
    async readLog(type, from, entriesMax) {
      const read = await store.readLog(type, from, entriesMax);
      return read.kind === 'behind' ? read : { ...read, entries: routed.get(type)?.mask(read.entries) ?? read.entries };
    },
  };
}

import { useSyncExternalStore } from 'react';
import { Observable } from '../api/observable.js';

/** A preference that outlives the tab. If the browser refuses storage, it lasts until the next reload. */
export function createPreference(name: string, fallback: string): Observable<string> {
  const key = `troupe.${name}`;
  const store = new Observable(fallback);
  try {
    store.set(localStorage.getItem(key) ?? fallback);
  } catch {}
  store.subscribe(() => {
    try {
      localStorage.setItem(key, store.get());
    } catch {}
  });
  return store;
}

export function useStore<T>(store: Observable<T>): T {
  return useSyncExternalStore(store.subscribe, store.get);
}

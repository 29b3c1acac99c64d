import { useNow } from '../ui/age.js';
import { resources } from './resource.js';
import { serverNow, useWindow } from './use-window.js';

/** The server's time, to compare with times that it has set. Renders again every second. */
export function useServerNow(namespaces: readonly string[]): number {
  // Any window tells the server's time. Most screens hold this one open anyway.
  useWindow({ resource: resources.pods, namespaces, limit: 0 });
  useNow();
  return serverNow();
}

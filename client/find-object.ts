/** Reads an object or a list that may not exist. */
import { type ClusterClient, ServerError } from './cluster-client.js';
import type { ApiObject } from './session.js';

/** Resolves to undefined for a 404. */
export const findObject = <T = ApiObject>(client: ClusterClient, where: string): Promise<T | undefined> =>
  client.get<T>(where).catch((error: unknown) => {
    if (error instanceof ServerError && error.status.code === 404) return undefined;
    throw error;
  });

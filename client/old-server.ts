/** Explains the response of a server that lacks one of Troupe's own paths. */
import { ServerError } from './cluster-client.js';

/** Returns a rejection handler. A 404 for a missing object has a reason, and is passed on. */
export const explainOldServer =
  (command: string) =>
  (error: unknown): never => {
    if (!(error instanceof ServerError) || error.status.code !== 404 || error.status.reason) throw error;
    throw new Error(`the server does not support troupe ${command}: upgrade the cluster`);
  };

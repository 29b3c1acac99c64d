/** Read-modify-write that retries with the latest object after a conflict. */
import { type ErrorSubject, NotFoundError, StatusError } from '../../schemas/errors.js';
import { ask as limits } from '../../schemas/limits.js';
import type { Written } from '../../schemas/messages/resource.js';
import type { KubeObject } from '../../schemas/meta/object.js';

export interface ChangedObject {
  /** May be stale. The write then conflicts on its resourceVersion, and the object is read. */
  readonly cached: KubeObject | undefined;
  /** A fenced read. */
  readonly read: () => Promise<KubeObject | undefined>;
  readonly subject: ErrorSubject;
  readonly uid: string;
}

/**
 * `change` returns undefined or its own argument if there is nothing to do. Throws NotFoundError if the object has been
 * deleted or recreated.
 */
export async function changeWithRetry<T extends KubeObject>(
  { cached, read, subject, uid }: ChangedObject,
  change: (object: T) => T | undefined,
  send: (object: T) => Promise<Written>,
): Promise<Written | undefined> {
  let object = cached ?? (await read());
  for (let tries = 1; ; tries++) {
    if (object?.metadata.uid !== uid) throw new NotFoundError(subject);
    const next = change(object as T);
    if (next === undefined || next === object) return undefined;
    try {
      return await send(next);
    } catch (error) {
      const isConflict = error instanceof StatusError && error.reason === 'Conflict';
      if (!isConflict || tries >= limits.conflictTriesMax) throw error;
      object = await read();
    }
  }
}

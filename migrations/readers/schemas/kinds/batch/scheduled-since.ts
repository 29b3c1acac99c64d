/** Reads the former key of the annotation that records when a CronJob's schedule last changed. */
import type { ObjectMeta } from '../../../../../schemas/meta/object.js';

const FORMER_KEY = 'batch.troupe.dev/scheduled-since';

/** `key` is today's. Only an earlier release leaves both keys, when it records a later change. */
export const readScheduledSince = ({ annotations }: ObjectMeta, key: string): string | undefined =>
  annotations?.[FORMER_KEY] ?? annotations?.[key];

/** Returns the changes that store `since` under today's key alone. */
export const underCurrentKey = (key: string, since: string | undefined): Record<string, string | undefined> => ({
  [FORMER_KEY]: undefined,
  [key]: since,
});

/** Returns the changes that keep the recorded time. The former key stays until the CronJob's owner removes it. */
export function underStoredKey(
  key: string,
  previous: ObjectMeta,
  next: Pick<ObjectMeta, 'annotations'>,
): Record<string, string | undefined> {
  const since = readScheduledSince(previous, key);
  const keepsFormerKey = previous.annotations?.[FORMER_KEY] && next.annotations?.[FORMER_KEY];
  return keepsFormerKey ? { [FORMER_KEY]: since, [key]: undefined } : underCurrentKey(key, since);
}

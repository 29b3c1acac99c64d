/** Objects with data that Helm tried to delete. Admission keeps each and sends a warning, which Helm logs. */
import { HELM_GROUP } from './helm-chart.js';

/** The extra attribute of a Helm that may not delete data. */
export const HELM_KEEPS_DATA = `${HELM_GROUP}/keeps-data`;

/** Bounds the status. */
const REPORTED_MAX = 50;

export const keptWarning = (kind: string, key: string): string => `Troupe kept ${kind} ${key}`;

/** Returns each object as `KIND KEY`. */
export const keptObjectsIn = (log: string): string[] =>
  Array.from(log.matchAll(/Troupe kept (\w{1,32} [\w./-]{1,320})/g), ([, object]) => object!).slice(0, REPORTED_MAX);

/** Sentences to append to a message, or ''. */
export const keptNote = (objects: readonly string[] = []): string =>
  objects.length > 0
    ? ` No longer in the release, but kept with their data: ${objects.join(', ')}. Undo the change to use them again, or delete them.`
    : '';

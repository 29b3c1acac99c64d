/** How a table shows the state of an object. `health/object-status.ts` computes it. */

/** Most severe first. `neutral` is for objects that have finished, are switched off or have no status. */
export const HEALTHS = ['error', 'warning', 'progressing', 'ok', 'neutral'] as const;
export type Health = (typeof HEALTHS)[number];

export interface ObjectStatus {
  readonly status: string;
  readonly health: Health;
}

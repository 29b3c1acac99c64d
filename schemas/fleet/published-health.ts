/** The verdict as one supervisor publishes it in a Secret, for the gateways. Pure. */
import type { Secret } from '../meta/object.js';
import { type Fault, type FleetHealth, type Loss, lossOf, unknownLoss } from './fleet-health.js';
import type { MachineSummary } from './machine-summary.js';

export interface PublishedHealth extends FleetHealth {
  readonly publisher: string;
  readonly timeMs: number;
  /** Since when there have been faults without interruption. */
  readonly faultsSinceMs?: number | undefined;
}

export const HEALTH_SECRET = 'fleet-health';
export const PUBLISH_HEALTH_EVERY_MS = 15_000;
/** Long enough for another node to take over the publication. */
export const HEALTH_STALE_MS = 4 * PUBLISH_HEALTH_EVERY_MS;
export const STALE_HEALTH = 'no control-plane node has published a recent health check, or their clocks differ';

/** A record from the future shows that the clocks differ, so its age is unknown. */
export const isStale = ({ timeMs }: PublishedHealth, nowMs: number): boolean =>
  Math.abs(nowMs - timeMs) > HEALTH_STALE_MS;

const isText = (value: unknown): boolean => typeof value === 'string';
const isFault = ({ machine = '', part, message, fix }: Fault): boolean => [machine, part, message, fix].every(isText);
const isLoss = ({ verdict, reasons, fix = '' }: Loss): boolean =>
  ['safe', 'unsafe', 'unknown'].includes(verdict) && reasons.every(isText) && isText(fix);
const isTime = (ms: number): boolean => Number.isInteger(ms) && !Number.isNaN(new Date(ms).getTime());

/** Returns undefined if the Secret is missing or malformed. */
export function parsePublishedHealth(secret: Secret | undefined): PublishedHealth | undefined {
  try {
    const health = JSON.parse(Buffer.from(secret?.data?.['record'] ?? '', 'base64').toString()) as PublishedHealth;
    const { faults, voters, timeMs, faultsSinceMs = 0 } = health;
    const isValid =
      faults.every(isFault) && Object.values(voters).every(isLoss) && [timeMs, faultsSinceMs].every(isTime);
    return isValid ? health : undefined;
  } catch {
    return undefined;
  }
}

/** Adds each machine's verdict. A cluster with one control-plane node publishes none unless it has added store servers. */
export function withPublishedLoss(
  machines: readonly MachineSummary[],
  health: PublishedHealth | undefined,
  nowMs: number,
): readonly MachineSummary[] {
  if (!health && machines.filter(({ role }) => role === 'control').length <= 1) return machines;
  const current = health && !isStale(health, nowMs) ? health : undefined;
  return machines.map((machine) => ({
    ...machine,
    loss: current ? lossOf(current, machine) : unknownLoss(STALE_HEALTH),
  }));
}

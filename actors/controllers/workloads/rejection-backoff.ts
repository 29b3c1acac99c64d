/**
 * Back-off for creating pods after nodes have rejected some. Each would fail at once, and thousands per second would
 * saturate the control plane.
 */
import { backOffMs } from '../../../schemas/back-off.js';
import type { PodItem } from '../pod-view.js';

const WINDOW_MS = 600_000;
/** Rejections tolerated without backoff. A node also rejects a pod whose capacity was just taken by another. */
const FREE_REJECTIONS = 10;
const WAIT_MAX_MS = 60_000;

/**
 * Returns the delay in milliseconds, or 0. It is computed from the pods themselves, so it survives a failover to
 * another process. Pure.
 */
export function rejectionBackoffMs(owned: Iterable<PodItem>, replicas: number, nowMs: number): number {
  let rejections = 0;
  let newestMs = 0;
  for (const { refused, createdMs } of owned) {
    if (!refused || createdMs < nowMs - WINDOW_MS) continue;
    rejections++;
    newestMs = Math.max(newestMs, createdMs);
  }
  const beyond = rejections - Math.max(FREE_REJECTIONS, 2 * replicas);
  return beyond < 0 ? 0 : Math.max(0, newestMs + backOffMs(beyond, 1_000, WAIT_MAX_MS) - nowMs);
}

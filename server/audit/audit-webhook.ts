/** The audit backend that posts events to a webhook (`--audit-webhook-config-file`). */
import type { AuditSink } from '../../gateway/audit/audited-request.js';
import { EventBatches } from '../../gateway/audit/event-batches.js';
import { parseDuration } from '../../schemas/cel/values/time.js';
import type { ProcessContext } from '../process/process-ports.js';
import type { AuditFlags } from './audit-flags.js';
import type { AuditLosses } from './audit-losses.js';
import { createWebhookPoster } from '../webhooks/webhook-poster.js';

/** kube-apiserver's defaults. */
const [WAIT, EVENTS_MAX, BUFFER_MAX] = ['30s', 400, 10_000];

/** Throws unless `wait` is a positive duration. */
export function parseBatchMaxWaitMs(wait: string): number {
  const duration = parseDuration(wait);
  if (duration && duration.nanos > 0n) return Number(duration.nanos / 1_000_000n);
  throw new Error(`--audit-webhook-batch-max-wait ${wait}: must be a positive duration, such as 5s or 1m`);
}

/** Throws if the kubeconfig is invalid. */
export function openAuditWebhook(
  file: string,
  flags: AuditFlags,
  { clock, cleanups }: ProcessContext,
  losses: AuditLosses,
): AuditSink {
  const { auditWebhookBatchMaxWait: wait = WAIT, auditWebhookBatchMaxSize: eventsMax = EVENTS_MAX } = flags;
  const { auditWebhookBatchBufferSize: bufferMax = BUFFER_MAX } = flags;
  const limits = { waitMs: parseBatchMaxWaitMs(wait), eventsMax, bufferMax };
  try {
    const post = createWebhookPoster(file, ['https:', 'http:']);
    const batches = new EventBatches(limits, { clock, post, lost: losses.reporterFor('webhook', file) });
    cleanups.push(() => batches.close());
    return batches;
  } catch (error) {
    throw new Error(`--audit-webhook-config-file ${file}: ${(error as Error).message}`);
  }
}

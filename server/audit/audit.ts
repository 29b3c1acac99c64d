/**
 * Sets up audit logging (`--audit-policy`): opens the backends, and wraps both the API server and the clients of
 * internal components so that their requests are recorded.
 */
import { readFileSync } from 'node:fs';
import { AuditedApi } from '../../gateway/audit/audited-api.js';
import { AuditedClient } from '../../gateway/audit/audited-client.js';
import type { AuditSink } from '../../gateway/audit/audited-request.js';
import type { AuditPolicy } from '../../schemas/audit/audit-policy.js';
import { parseAuditPolicy } from '../../schemas/audit/read-audit-policy.js';
import { readSettings } from '../../schemas/encoding/yaml/read-settings.js';
import type { ProcessContext } from '../process/process-ports.js';
import type { Audit, AuditFlags } from './audit-flags.js';
import { openAuditLog } from './audit-log.js';
import { AuditLosses } from './audit-losses.js';
import { counter, point } from '../../runtime/metrics/prometheus-text.js';

/** Throws an Error that names the file, with one line per problem. */
function readPolicy(file: string): AuditPolicy {
  try {
    return parseAuditPolicy(readSettings(readFileSync(file)));
  } catch (error) {
    throw new Error(`--audit-policy ${file}: ${(error as Error).message}`);
  }
}

/**
 * With a webhook, a log file is written only if `--audit-log-path` is set. Throws if the policy or a backend is
 * invalid.
 */
export async function openAudit(file: string, flags: AuditFlags, context: ProcessContext): Promise<Audit> {
  const policy = readPolicy(file);
  const { auditLogPath, auditWebhookConfigFile } = flags;
  const losses = new AuditLosses(context);
  const sinks: AuditSink[] = [];
  if (auditWebhookConfigFile !== undefined)
    sinks.push((await import('./audit-webhook.js')).openAuditWebhook(auditWebhookConfigFile, flags, context, losses));
  if (auditLogPath !== undefined || sinks.length === 0) sinks.push(await openAuditLog(flags, context, losses));
  let events = 0;
  const write = async (line: string) => {
    events++;
    for (const sink of sinks) await sink.write(line);
  };
  const deps = { policy, clock: context.clock, sink: { write } };
  return {
    audited({ server, metrics }) {
      metrics.collect(() => [
        counter('apiserver_audit_event_total', 'Events that were to be logged.', [point(events)]),
        losses.family(),
      ]);
      return new AuditedApi(deps, server);
    },
    auditedClient: (originator, clientOf, kinds) => new AuditedClient({ ...deps, kinds }, originator, clientOf),
  };
}

/** `--audit-policy FILE`: what is put before the API and before the clients of the cluster's own parts to keep an audit log, and where the log goes. */
import { readFileSync } from 'node:fs';
import { AuditedApi } from '../../gateway/audit/audited-api.js';
import { AuditedClient } from '../../gateway/audit/audited-client.js';
import type { AuditSink } from '../../gateway/audit/audited-request.js';
import type { AuditPolicy } from '../../schemas/audit/audit-policy.js';
import { auditPolicy } from '../../schemas/audit/read-audit-policy.js';
import { readSettings } from '../../schemas/yaml/read-settings.js';
import type { Life } from '../process-ports.js';
import type { Audit, AuditFlags } from './audit-flags.js';
import { openAuditLog } from './audit-log.js';
import { AuditLosses } from './audit-losses.js';

/** Throws an Error that names the file, with one line for each problem. */
export function readPolicy(file: string): AuditPolicy {
  try {
    return auditPolicy(readSettings(readFileSync(file)));
  } catch (error) {
    throw new Error(`--audit-policy ${file}: ${(error as Error).message}`);
  }
}

/** Where another server gets the events, a file is kept only if it is named. Throws one line where the policy or a place is of no use. */
export async function openAudit(file: string, flags: AuditFlags, life: Life): Promise<Audit> {
  const policy = readPolicy(file);
  const { auditLogPath, auditWebhookConfigFile } = flags;
  const losses = new AuditLosses(life);
  const sinks: AuditSink[] = [];
  if (auditWebhookConfigFile !== undefined)
    sinks.push((await import('./audit-webhook.js')).openAuditWebhook(auditWebhookConfigFile, flags, life, losses));
  if (auditLogPath !== undefined || sinks.length === 0) sinks.push(await openAuditLog(flags, life, losses));
  let events = 0;
  const write = async (line: string) => {
    events++;
    for (const sink of sinks) await sink.write(line);
  };
  const parts = { policy, clock: life.clock, sink: { write } };
  return {
    audited({ server, metrics }) {
      metrics.add(() => `${eventsText(events)}${losses.metricsText()}`);
      return new AuditedApi(parts, server);
    },
    auditedClient: (originator, clientOf, kinds) => new AuditedClient({ ...parts, kinds }, originator, clientOf),
  };
}

/** By Kubernetes' name. */
const eventsText = (events: number): string =>
  `# HELP apiserver_audit_event_total Events that were to be logged.
# TYPE apiserver_audit_event_total counter
apiserver_audit_event_total ${events}
`;

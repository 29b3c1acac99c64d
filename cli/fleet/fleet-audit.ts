/** The audit flags of `troupe init` as files that need nothing else, since hosts and gateways read them as users of their own, and on machines that join later. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { type AuditFlags, assertNoAuditPlace, policyOf } from '../access/audit-flags.js';
import { readPolicy } from '../access/audit.js';
import { waitMsIn } from '../access/audit-webhook.js';
import { webhookConnection } from '../access/webhook-connection.js';
import { type AuditFiles, auditFiles } from './fleet-folder.js';

/** Empty where no log is kept. Throws one line for what a gateway would refuse at its start. */
export function auditFilesOf(flags: AuditFlags): AuditFiles {
  const { auditLogPath, auditWebhookConfigFile: webhook, auditWebhookBatchMaxWait: wait } = flags;
  const policy = policyOf(flags);
  if (policy === undefined) {
    assertNoAuditPlace(flags);
    return {};
  }
  readPolicy(policy);
  if (wait !== undefined) waitMsIn(wait);
  if (auditLogPath !== undefined && (auditLogPath !== path.basename(auditLogPath) || !auditLogPath.endsWith('.log')))
    throw new Error(
      `--audit-log-path ${auditLogPath}: hosts and gateways write only in their own folders, so it is a name there, such as audit.log`,
    );
  const values = {
    policy: auditFiles.policy,
    'log-path': auditLogPath,
    'log-maxage': flags.auditLogMaxage,
    'log-maxbackup': flags.auditLogMaxbackup,
    'log-maxsize': flags.auditLogMaxsize,
    'webhook-config-file': webhook && auditFiles.webhook,
    'webhook-batch-max-wait': wait,
    'webhook-batch-max-size': flags.auditWebhookBatchMaxSize,
    'webhook-batch-buffer-size': flags.auditWebhookBatchBufferSize,
  };
  const lines = Object.entries(values).map(([name, value]) =>
    value === undefined ? '' : `--audit-${name}=${value}\n`,
  );
  return {
    [auditFiles.flags]: lines.join(''),
    [auditFiles.policy]: readFileSync(policy, 'utf8'),
    ...(webhook && { [auditFiles.webhook]: wholeKubeconfig(webhook) }),
  };
}

/** What it names in other files stands in it. */
function wholeKubeconfig(file: string): string {
  try {
    const { url, tls, token } = webhookConnection(file, ['https:', 'http:']);
    const data = (text: unknown) => (typeof text === 'string' ? Buffer.from(text).toString('base64') : undefined);
    const isBlind = tls.rejectUnauthorized === false;
    const cluster = { server: url, 'certificate-authority-data': data(tls.ca), 'insecure-skip-tls-verify': isBlind };
    const user = { 'client-certificate-data': data(tls.cert), 'client-key-data': data(tls.key), token };
    return `${JSON.stringify({ clusters: [{ cluster }], users: [{ user }] }, undefined, 2)}\n`;
  } catch (error) {
    throw new Error(`--audit-webhook-config-file ${file}: ${error instanceof Error ? error.message : ''}`);
  }
}

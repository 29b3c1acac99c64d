/** Audit flags, named as in kube-apiserver. The audit code is loaded only if a policy is given. */
import type { GatewayOptions } from '../../gateway/gateway-server.js';
import type { ProcessContext } from '../process/process-ports.js';
import type { WiringPorts } from '../wiring/wiring-ports.js';

export interface AuditFlags {
  readonly auditPolicy?: string;
  /** kube-apiserver's name for `auditPolicy`. */
  readonly auditPolicyFile?: string;
  readonly auditLogPath?: string;
  readonly auditLogMaxage?: number;
  readonly auditLogMaxbackup?: number;
  readonly auditLogMaxsize?: number;
  readonly auditWebhookConfigFile?: string;
  readonly auditWebhookBatchMaxWait?: string;
  readonly auditWebhookBatchMaxSize?: number;
  readonly auditWebhookBatchBufferSize?: number;
}

export type Audit = Pick<GatewayOptions, 'audited'> & Pick<WiringPorts, 'auditedClient'>;

const auditPolicyFileOf = ({ auditPolicy, auditPolicyFile }: AuditFlags): string | undefined =>
  auditPolicy ?? auditPolicyFile;

/** Returns an empty object if auditing is off. Throws an Error with one line per problem. */
export async function loadAudit(flags: AuditFlags, context: ProcessContext): Promise<Audit> {
  const policy = auditPolicyFileOf(flags);
  if (policy !== undefined) return (await import('./audit.js')).openAudit(policy, flags, context);
  assertNoAuditBackend(flags);
  return {};
}

/** Rejects an audit backend that is configured without a policy. */
function assertNoAuditBackend({ auditLogPath, auditWebhookConfigFile }: AuditFlags): void {
  const backendFlag =
    auditLogPath === undefined ? auditWebhookConfigFile && '--audit-webhook-config-file' : '--audit-log-path';
  if (backendFlag)
    throw new Error(
      `${backendFlag} requires an audit policy: add --audit-policy FILE (see docs/security/admission.md#audit-logging)`,
    );
}

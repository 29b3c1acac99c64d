/** Authentication, authorization, admission and audit flags of API servers, named as in kube-apiserver. */
import { type AdmissionFlags, admissionFlagValues } from '../admission/admission-flags.js';
import { type AuditFlags, auditPolicyFileOf } from '../audit/audit-flags.js';
import { type TeamDashboardFlags, teamDashboardFlagValues } from '../flags/dashboard-flags.js';
import { type TokenFlags, tokenFlagValues } from './token-flags.js';

export interface AccessFlags extends AdmissionFlags, AuditFlags, TeamDashboardFlags, TokenFlags {
  readonly authenticationConfig?: string;
  readonly disableCrdBundles?: string;
  readonly tokenAuthFile?: string;
  readonly authenticationTokenWebhookConfigFile?: string;
  readonly authenticationTokenWebhookVersion?: 'v1' | 'v1beta1';
  readonly authenticationTokenWebhookCacheTtl?: string;
  readonly authorizationConfig?: string;
  readonly requestheaderClientCaFile?: string;
  readonly requestheaderAllowedNames?: string;
  readonly requestheaderUsernameHeaders?: string;
  readonly requestheaderUidHeaders?: string;
  readonly requestheaderGroupHeaders?: string;
  readonly requestheaderExtraHeadersPrefix?: string;
}

/** Maps each flag's name to its value, which is undefined if the flag was not given. */
export function accessFlagValues(flags: AccessFlags): Readonly<Record<string, string | number | undefined>> {
  return {
    '--audit-policy': auditPolicyFileOf(flags),
    '--audit-log-path': flags.auditLogPath,
    '--audit-log-maxage': flags.auditLogMaxage,
    '--audit-log-maxbackup': flags.auditLogMaxbackup,
    '--audit-log-maxsize': flags.auditLogMaxsize,
    '--audit-webhook-config-file': flags.auditWebhookConfigFile,
    '--audit-webhook-batch-max-wait': flags.auditWebhookBatchMaxWait,
    '--audit-webhook-batch-max-size': flags.auditWebhookBatchMaxSize,
    '--audit-webhook-batch-buffer-size': flags.auditWebhookBatchBufferSize,
    '--authentication-config': flags.authenticationConfig,
    '--token-auth-file': flags.tokenAuthFile,
    '--authentication-token-webhook-config-file': flags.authenticationTokenWebhookConfigFile,
    '--authentication-token-webhook-version': flags.authenticationTokenWebhookVersion,
    '--authentication-token-webhook-cache-ttl': flags.authenticationTokenWebhookCacheTtl,
    '--authorization-config': flags.authorizationConfig,
    '--requestheader-client-ca-file': flags.requestheaderClientCaFile,
    '--requestheader-allowed-names': flags.requestheaderAllowedNames,
    '--requestheader-username-headers': flags.requestheaderUsernameHeaders,
    '--requestheader-uid-headers': flags.requestheaderUidHeaders,
    '--requestheader-group-headers': flags.requestheaderGroupHeaders,
    '--requestheader-extra-headers-prefix': flags.requestheaderExtraHeadersPrefix,
    '--disable-crd-bundles': flags.disableCrdBundles,
    ...teamDashboardFlagValues(flags),
    ...tokenFlagValues(flags),
    ...admissionFlagValues(flags),
  };
}

/** Whether an external token authenticator is configured: OIDC, a static token file or a webhook. */
export const hasTokenSources = (flags: AccessFlags): boolean =>
  (flags.authenticationConfig ?? flags.tokenAuthFile ?? flags.authenticationTokenWebhookConfigFile) !== undefined;

/** Authentication, authorization, admission and audit flags of API servers, named as in kube-apiserver. */
import type { AdmissionFlags } from '../admission/admission-flags.js';
import type { AuditFlags } from '../audit/audit-flags.js';
import type { TeamDashboardFlags } from '../flags/dashboard-flags.js';
import type { TokenFlags } from './token-flags.js';

export interface AccessFlags extends AdmissionFlags, AuditFlags, TeamDashboardFlags, TokenFlags {
  readonly anonymousAuth?: boolean;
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

/** Whether an external token authenticator is configured: OIDC, a static token file or a webhook. */
export const hasTokenSources = (flags: AccessFlags): boolean =>
  (flags.authenticationConfig ?? flags.tokenAuthFile ?? flags.authenticationTokenWebhookConfigFile) !== undefined;

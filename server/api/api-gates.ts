/**
 * Builds the optional access controls of an API server from its flags: audit logging, external authenticators and
 * additional authorizers. The code of each is loaded only if it is configured.
 */
import type { Authorizer } from '../../gateway/access/authorizer.js';
import type { TokenRules } from '../../gateway/access/token-rules.js';
import type { TrustedProxies } from '../../gateway/access/trusted-proxies.js';
import type { Life } from '../process/process-ports.js';
import type { PlugInChoice } from '../../admission/plug-in-choice.js';
import { type AccessFlags, hasTokenSources } from '../auth/access-options.js';
import { plugInChoiceIn } from '../admission/admission-flags.js';
import { type Audit, auditIn } from '../audit/audit-flags.js';
import { tokenRulesIn } from '../auth/token-flags.js';
import type { TokenSources } from '../auth/token-sources.js';

export interface ApiGates extends TokenSources, Audit {
  /** Authenticating proxies that may identify users in request headers. */
  readonly proxies?: TrustedProxies | undefined;
  /** Builds the authorizer chain, given the built-in RBAC and Node authorizers. */
  readonly authorizers?: ((roles: Authorizer, nodes: Authorizer) => Authorizer) | undefined;
  readonly plugInChoice?: PlugInChoice | undefined;
  readonly tokenRules?: TokenRules | undefined;
}

/** Throws an Error with one line per problem if a configuration file is invalid. */
export async function openGates(flags: AccessFlags, life: Life): Promise<ApiGates> {
  const { authorizationConfig, requestheaderClientCaFile } = flags;
  return {
    plugInChoice: await plugInChoiceIn(flags),
    tokenRules: await tokenRulesIn(flags),
    ...(await auditIn(flags, life)),
    ...(hasTokenSources(flags) ? await (await import('../auth/token-sources.js')).tokenSources(flags, life) : {}),
    proxies:
      requestheaderClientCaFile === undefined
        ? undefined
        : await (await import('../auth/header-proxies.js')).headerProxies(requestheaderClientCaFile, flags, life),
    authorizers:
      authorizationConfig === undefined
        ? undefined
        : await (await import('../auth/authorization-file.js')).authorizersOf(authorizationConfig, life),
  };
}

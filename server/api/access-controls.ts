/**
 * Builds the optional access controls of an API server from its flags: audit logging, external authenticators and
 * additional authorizers. The code of each is loaded only if it is configured.
 */
import type { Authorizer } from '../../gateway/access/authorizer.js';
import type { TokenRules } from '../../gateway/access/token-rules.js';
import type { TrustedProxies } from '../../gateway/access/trusted-proxies.js';
import type { ProcessContext } from '../process/process-ports.js';
import type { PluginSelection } from '../../admission/plugin-selection.js';
import { type AccessFlags, hasTokenSources } from '../auth/access-options.js';
import { loadPluginSelection } from '../admission/admission-flags.js';
import { type Audit, loadAudit } from '../audit/audit-flags.js';
import { loadTokenRules } from '../auth/token-flags.js';
import type { TokenSources } from '../auth/token-sources.js';
import type { Listen } from '../../features/feature.js';
import { features } from '../features.js';
import { parseBundleNames } from '../../schemas/custom/crd-bundles.js';

export interface AccessControls extends TokenSources, Audit {
  /** Authenticating proxies that may identify users in request headers. */
  readonly proxies?: TrustedProxies | undefined;
  /** Builds the authorizer chain, given the built-in RBAC and Node authorizers. */
  readonly authorizers?: ((roles: Authorizer, nodes: Authorizer) => Authorizer) | undefined;
  /** What the features serve beside the API. */
  readonly listeners?: readonly (Listen | undefined)[];
  readonly pluginSelection?: PluginSelection | undefined;
  readonly disabledBundles?: readonly string[];
  readonly tokenRules?: TokenRules | undefined;
}

/** Throws an Error with one line per problem if a configuration file is invalid. */
export async function loadAccessControls(flags: AccessFlags, context: ProcessContext): Promise<AccessControls> {
  const { authorizationConfig, requestheaderClientCaFile } = flags;
  return {
    pluginSelection: await loadPluginSelection(flags),
    disabledBundles: parseBundleNames(flags.disableCrdBundles),
    tokenRules: await loadTokenRules(flags),
    ...(await loadAudit(flags, context)),
    ...(await loadAuthenticators(flags, context)),
    listeners: await Promise.all(features.flatMap((feature) => feature.prepareListener?.(flags, context) ?? [])),
    proxies:
      requestheaderClientCaFile === undefined
        ? undefined
        : await (await import('../auth/header-proxies.js')).loadTrustedProxies(
            requestheaderClientCaFile,
            flags,
            context,
          ),
    authorizers:
      authorizationConfig === undefined
        ? undefined
        : await (await import('../auth/authorization-file.js')).loadAuthorizationConfig(authorizationConfig, context),
  };
}

async function loadAuthenticators(flags: AccessFlags, context: ProcessContext): Promise<TokenSources> {
  const sources = hasTokenSources(flags)
    ? await (await import('../auth/token-sources.js')).loadTokenSources(flags, context)
    : {};
  if (flags.anonymousAuth !== false || sources.anonymous) return sources;
  return { ...sources, anonymous: { isEnabled: false } };
}

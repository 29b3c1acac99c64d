/** Builds the dashboard's OIDC client from its flags and the API server's `--authentication-config`. */
import { readFileSync } from 'node:fs';
import { OidcClient, type OidcSettings } from '../server/oidc-client.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { parseAuthenticationConfiguration } from '../../../schemas/access/read-authentication.js';
import { dashboardPaths } from '../../../schemas/dashboard/protocol.js';
import { decodeText } from '../../../schemas/encoding/yaml/decode-text.js';
import { readSettings } from '../../../schemas/encoding/yaml/read-settings.js';
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import { callIssuer } from '../../../runtime/services/call-issuer.js';
import type { ListenerFlags } from '../../feature.js';

/** The flow depends on these parameters, or on their absence. */
const RESERVED_PARAMETERS =
  /^(client_(id|secret)|redirect_uri|response_(type|mode)|scope|state|nonce|code_challenge(_method)?|request(_uri)?)$/;

/** Returns undefined without `--dashboard-oidc-client-id`. Throws a one-line Error. */
export function loadOidcClient(flags: ListenerFlags, publicUrl: URL, clock: Clock): OidcClient | undefined {
  const { dashboardOidcClientId: clientId, dashboardOidcClientSecretFile: secretFile, authenticationConfig } = flags;
  const scopes = flags.dashboardOidcScopes?.split(/[\s,]+/).filter(Boolean);
  if (clientId === undefined) {
    if (secretFile === undefined && scopes === undefined && flags.dashboardOidcAuthParams === undefined)
      return undefined;
    throw new Error(
      '--dashboard-oidc-client-secret-file, --dashboard-oidc-scopes and --dashboard-oidc-auth-params require --dashboard-oidc-client-id',
    );
  }
  const parameters = parseParameters(flags.dashboardOidcAuthParams ?? '');
  if (authenticationConfig === undefined)
    throw new Error('--dashboard-oidc-client-id requires --authentication-config, which names the issuer');
  const issuer = () => findIssuer(authenticationConfig, clientId);
  issuer();
  const clientSecret = () => (secretFile === undefined ? undefined : readSecret(secretFile));
  clientSecret();
  const redirectUrl = publicUrl.origin + dashboardPaths.oidcCallback;
  return new OidcClient({ clientId, clientSecret, scopes, parameters, redirectUrl, issuer }, callIssuer, clock);
}

function parseParameters(list: string): Record<string, string> {
  const parameters = new Map<string, string>();
  for (const item of list.split(',').filter(Boolean)) {
    const [, name, value] = /^([\w.:-]+)=([^&]*)$/.exec(item.trim()) ?? [];
    if (name === undefined || value === undefined)
      throw new Error(
        '--dashboard-oidc-auth-params must be NAME=VALUE pairs with commas between them, such as prompt=consent',
      );
    if (RESERVED_PARAMETERS.test(name)) throw new Error(`--dashboard-oidc-auth-params cannot set ${name}`);
    if (parameters.has(name)) throw new Error(`--dashboard-oidc-auth-params sets ${name} twice`);
    parameters.set(name, value);
  }
  return Object.fromEntries(parameters);
}

/** Reads the file each time, because the API server reloads it too. */
function findIssuer(file: string, clientId: string): ReturnType<OidcSettings['issuer']> {
  try {
    const { issuers } = parseAuthenticationConfiguration(readSettings(readFileSync(file)), []);
    const matching = issuers.filter(({ audiences }) => audiences.includes(clientId));
    if (matching.length === 1) return matching[0]!;
    throw new Error(`exactly one issuer must have the dashboard's client ID ${clientId} among its audiences`);
  } catch (error) {
    throw new ServiceUnavailableError(`--authentication-config ${file}: ${(error as Error).message}`);
  }
}

/** Reads the file each time, so that a rotated secret needs no restart. */
function readSecret(file: string): string {
  try {
    const secret = decodeText(readFileSync(file)).trim();
    if (secret === '') throw new Error('the file is empty');
    return secret;
  } catch (error) {
    throw new ServiceUnavailableError(`--dashboard-oidc-client-secret-file ${file}: ${(error as Error).message}`);
  }
}

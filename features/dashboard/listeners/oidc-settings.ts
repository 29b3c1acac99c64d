/** Builds the dashboard's OIDC client from its flags and the API server's `--authentication-config`. */
import { readFileSync } from 'node:fs';
import { OidcClient, type OidcSettings } from '../server/oidc-client.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { parseAuthenticationConfiguration } from '../../../schemas/access/read-authentication.js';
import { dashboardPaths } from '../../../schemas/dashboard/protocol.js';
import { decodeText } from '../../../schemas/encoding/yaml/decode-text.js';
import { readSettings } from '../../../schemas/encoding/yaml/read-settings.js';
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import { callIssuer } from '../../../gateway/access/jwt/call-issuer.js';
import type { ListenerFlags } from '../../feature.js';

/** Returns undefined without `--dashboard-oidc-client-id`. Throws a one-line Error. */
export function loadOidcClient(flags: ListenerFlags, publicUrl: URL, clock: Clock): OidcClient | undefined {
  const { dashboardOidcClientId: clientId, dashboardOidcClientSecretFile: secretFile, authenticationConfig } = flags;
  const scopes = flags.dashboardOidcScopes?.split(/[\s,]+/).filter(Boolean);
  if (clientId === undefined) {
    if (secretFile === undefined && scopes === undefined) return undefined;
    throw new Error(
      '--dashboard-oidc-client-secret-file and --dashboard-oidc-scopes require --dashboard-oidc-client-id',
    );
  }
  if (authenticationConfig === undefined)
    throw new Error('--dashboard-oidc-client-id requires --authentication-config, which names the issuer');
  const issuer = () => findIssuer(authenticationConfig, clientId);
  issuer();
  const clientSecret = secretFile === undefined ? undefined : readSecret(secretFile);
  const redirectUrl = publicUrl.origin + dashboardPaths.oidcCallback;
  return new OidcClient({ clientId, clientSecret, scopes, redirectUrl, issuer }, callIssuer, clock);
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

function readSecret(file: string): string {
  try {
    const secret = decodeText(readFileSync(file)).trim();
    if (secret === '') throw new Error('the file is empty');
    return secret;
  } catch (error) {
    throw new Error(`--dashboard-oidc-client-secret-file ${file}: ${(error as Error).message}`);
  }
}

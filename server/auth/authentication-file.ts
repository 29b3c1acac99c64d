/** Authenticates tokens from external OIDC issuers (`--authentication-config`), in addition to the cluster's own. */
import { readFileSync } from 'node:fs';
import type { TokenVerifier } from '../../gateway/access/authenticator.js';
import { JwtAuthenticator } from '../../gateway/access/jwt/jwt-authenticator.js';
import type { GetJson } from '../../gateway/access/jwt/issuer-keys.js';
import { ISSUER } from '../../gateway/access/service-account-claims.js';
import { type AnonymousRules, parseAuthenticationConfiguration } from '../../schemas/access/read-authentication.js';
import { parseJson } from '../../schemas/encoding/parse-json.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { readSettings } from '../../schemas/encoding/yaml/read-settings.js';
import type { ProcessContext } from '../process/process-ports.js';
import { watchConfigFile } from '../process/watch-config-file.js';
import { callIssuer } from '../../runtime/services/call-issuer.js';

const getJson: GetJson = async (url, caPem) => {
  const { status, body } = await callIssuer({ url, caPem });
  if (status !== 200) throw new Error(`Get "${url}": status ${status}`);
  return parseJson(body).value;
};

const PUBLIC_PATHS = ['/healthz', '/livez', '/readyz', '/version'];

/** Whether the file denies anonymous clients a path that they can read without it. False if it is missing or invalid. */
export function closesPublicPaths(file: string): boolean {
  try {
    const { anonymous } = parseAuthenticationConfiguration(readSettings(readFileSync(file)), []);
    if (!anonymous) return false;
    const { isEnabled, paths = PUBLIC_PATHS } = anonymous;
    return !isEnabled || !PUBLIC_PATHS.every((path) => paths.includes(path));
  } catch {
    return false;
  }
}

/** Throws an Error that names the file, with one line per problem. */
export async function loadAuthenticationConfig(
  file: string,
  context: Pick<ProcessContext, 'clock' | 'logger' | 'cleanups'>,
  ownIssuers: readonly string[] = [],
): Promise<{ readonly issued: TokenVerifier; readonly anonymous: AnonymousRules | undefined }> {
  let tokens: JwtAuthenticator | undefined;
  let anonymous: AnonymousRules | undefined;
  try {
    await watchConfigFile(file, context, async (bytes, isFirst) => {
      const rules = parseAuthenticationConfiguration(readSettings(bytes), [...ownIssuers, ISSUER]);
      if (isFirst) anonymous = rules.anonymous;
      else if (!deepEqual(anonymous, rules.anonymous))
        throw new Error('anonymous: Forbidden: changed from initial configuration file');
      const next = new JwtAuthenticator(rules.issuers, { ...context, get: getJson });
      // At startup an issuer may not be up yet. On reload, the old issuers stay in effect until the new ones respond.
      if (!isFirst) await next.areReachable();
      tokens = next;
    });
  } catch (error) {
    throw new Error(`--authentication-config ${file}: ${(error as Error).message}`);
  }
  return { issued: { verify: (token) => tokens?.verify(token) }, anonymous };
}

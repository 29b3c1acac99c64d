/** Redeems the refresh token of a kubeconfig's `oidc` auth-provider. */
import { callIssuer, type IssuerRequest } from '../../runtime/services/call-issuer.js';
import { isJsonObject, type JsonObject } from '../../schemas/patch/json-value.js';
import type { KubeconfigEntry } from './kubeconfig-entry.js';
import { tryParseJson } from '../../schemas/meta/try-parse-json.js';

/** Named as in the kubeconfig. */
export type OidcTokens = Readonly<Record<'id-token' | 'refresh-token', string>>;

const REASON_CHARACTERS_MAX = 300;

/** Rejects with one line. */
export async function refreshOidcTokens(config: KubeconfigEntry): Promise<OidcTokens> {
  const missing = ['refresh-token', 'idp-issuer-url', 'client-id'].find((field) => !config.text(field));
  if (missing) throw new Error(`it has no valid id-token and no ${missing}: log in again`);
  const caPem = config.content('idp-certificate-authority');
  const discoveryUrl = `${config.text('idp-issuer-url').replace(/\/$/, '')}/.well-known/openid-configuration`;
  const { token_endpoint: url, token_endpoint_auth_methods_supported: methods } = await call({
    url: discoveryUrl,
    caPem,
  });
  if (typeof url !== 'string') throw new Error(`${discoveryUrl} has no token_endpoint`);
  const [id, secret, used] = [config.text('client-id'), config.text('client-secret'), config.text('refresh-token')];
  const form = new URLSearchParams({ grant_type: 'refresh_token', refresh_token: used, client_id: id });
  const headers: Record<string, string> = { 'content-type': 'application/x-www-form-urlencoded' };
  if (secret && [methods].flat().includes('client_secret_post')) form.set('client_secret', secret);
  else if (secret) headers['authorization'] = `Basic ${btoa([id, secret].map(encodeURIComponent).join(':'))}`;
  const { id_token: idToken, refresh_token: next } = await call({ url, caPem, form, headers });
  if (typeof idToken !== 'string') throw new Error(`${url} returned no ID token: log in with the scope openid`);
  return { 'id-token': idToken, 'refresh-token': (typeof next === 'string' && next) || used };
}

async function call(request: IssuerRequest): Promise<JsonObject> {
  const { status, body } = await callIssuer(request);
  const json = parseObject(body.toString());
  if (status === 200) return json;
  const given = [json['error'], json['error_description']].filter((text) => typeof text === 'string');
  const reason = [`status ${status}`, ...given].join(': ').slice(0, REASON_CHARACTERS_MAX);
  throw new Error(
    `${request.url} responded with ${reason}${json['error'] === 'invalid_grant' ? '. Log in again' : ''}`,
  );
}

function parseObject(text: string): JsonObject {
  const json = tryParseJson(text);
  return isJsonObject(json) ? json : {};
}

/** A user's deprecated `auth-provider` other than `oidc`: `gcp`, `azure`, or any with an `exec` or a `tokenFile`. */
import { readFileSync } from 'node:fs';
import type { Clock } from '../../runtime/process/clock.js';
import { valuesAt } from '../../schemas/custom/json-path.js';
import { parseJsonPath } from '../../schemas/custom/json-path-parser.js';
import { parseYaml } from '../../schemas/encoding/yaml/parse-yaml.js';
import type { Credentials, CredentialSource } from './credential-source.js';
import type { KubeconfigEntry } from './kubeconfig-entry.js';
import type { Kubeconfig } from './load-kubeconfig.js';
import { runCredentialProgram, runExecPlugin } from './run-exec-plugin.js';

const CLOUDS = ['gcp', 'azure'];

export function authProvider(kubeconfig: Kubeconfig, clock: Clock): CredentialSource {
  const { user } = kubeconfig;
  const provider = user.child('auth-provider', user.name);
  const config = provider.child('config', user.name);
  const read = async (): Promise<Credentials> => {
    if (CLOUDS.includes(provider.text('name'))) return savedToken(config, clock.now()) ?? fetchToken(config);
    const [exec, file] = [config.fields['exec'], config.text('tokenFile')];
    if (exec) return runExecPlugin({ ...kubeconfig, user: user.with({ exec }) });
    if (file) return { authorization: `Bearer ${readFileSync(file, 'utf8').trim()}` };
    if (user.content('client-certificate')) return {};
    throw new Error(`${JSON.stringify(provider.text('name'))} is not supported: use a credential plugin`);
  };
  return () =>
    read().catch((error: Error) => {
      throw new Error(`the kubeconfig's auth-provider failed: ${error.message}`);
    });
}

/** Undefined if there is none, or if it has expired. */
function savedToken(config: KubeconfigEntry, nowMs: number): Credentials | undefined {
  const token = config.text('access-token');
  const expiresAtMs = Date.parse(config.text('expiry')) || Number(config.fields['expires-on']) * 1_000 || Infinity;
  return token && expiresAtMs > nowMs ? { authorization: `Bearer ${token}`, expiresAtMs } : undefined;
}

async function fetchToken(config: KubeconfigEntry): Promise<Credentials> {
  const command = config.text('cmd-path');
  if (!command) throw new Error('it has no valid access-token and no cmd-path: log in again');
  const args = config.text('cmd-args').match(/\S+/g) ?? [];
  const { value } = parseYaml(await runCredentialProgram(command, args, { stdio: ['ignore', 'pipe', 'inherit'] }));
  const token = textAt(value, config.text('token-key') || '{.access_token}');
  if (!token) throw new Error(`${command} printed no token at its token-key`);
  const expiry = textAt(value, config.text('expiry-key') || '{.token_expiry}');
  return { authorization: `Bearer ${token}`, expiresAtMs: Date.parse(expiry) || Infinity };
}

/** `key` is a JSONPath in braces. */
function textAt(output: unknown, key: string): string {
  const path = parseJsonPath(key.slice(1, -1));
  const [found] = (path && valuesAt(output, path)) ?? [];
  return typeof found === 'string' ? found : '';
}

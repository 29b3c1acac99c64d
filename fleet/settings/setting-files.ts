/**
 * Embeds the files that settings refer to, including files that those refer to in turn. Hosts and gateways run as
 * separate users and on other machines, so they cannot read the originals.
 */
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { SETTINGS_BYTES_MAX, type SettingFlags, type SettingValues } from '../../schemas/fleet/settings.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import { readSettings } from '../../schemas/encoding/yaml/read-settings.js';
import { readWebhookConnection } from '../../server/webhooks/webhook-connection.js';
import { settingCatalog } from './setting-flags.js';
import { DIRECTORY_PLACEHOLDER, storedFileName } from './process-settings.js';

const withReferences = ['--authorization-config', '--admission-control-config-file'];

/** Throws one line that names the flag and the file. */
export function embedFiles(given: SettingFlags): SettingValues {
  const files: Record<string, string> = {};
  const flags = Object.entries(given).map(([flag, values]): [string, readonly string[]] => {
    const { isPath, isPerMachine } = settingCatalog().get(flag)!;
    if (!isPath || flag === '--audit-log-path') return [flag, values];
    if (isPerMachine) return [flag, values.map((value) => path.resolve(value))];
    let count = 0;
    const store = (text: string) => {
      const name = storedFileName(flag, count++);
      files[name] = text;
      return name;
    };
    return [flag, values.map((file) => store(readSelfContained(flag, file, store)))];
  });
  return { flags: Object.fromEntries(flags), files };
}

/** Stores a file's content and returns its name. */
type Store = (text: string) => string;

function readSelfContained(flag: string, file: string, store: Store): string {
  try {
    if (flag.endsWith('-webhook-config-file')) return inlineKubeconfig(file);
    return withReferences.includes(flag) ? embedReferences(file, store) : readBounded(file);
  } catch (error) {
    throw new Error(`${flag} ${file}: ${(error as Error).message}`);
  }
}

function readBounded(file: string): string {
  const stat = statSync(file);
  if (!stat.isFile()) throw new Error('not a regular file');
  if (stat.size > SETTINGS_BYTES_MAX) throw new Error(`the file is larger than ${SETTINGS_BYTES_MAX} bytes`);
  return readFileSync(file, 'utf8');
}

/**
 * Follows the `path` of each admission plugin and each `kubeConfigFile`. A file without references is stored unchanged.
 */
function embedReferences(file: string, store: Store, isPluginFile = false): string {
  const text = readBounded(file);
  let hasReferences = false;
  const rewritten = JSON.stringify(readSettings(text), function (this: unknown, key, value: unknown) {
    const isPlugin = key === 'path' && !isPluginFile && isJsonObject(this) && 'name' in this;
    if (typeof value !== 'string' || value === '' || !(isPlugin || key === 'kubeConfigFile')) return value;
    hasReferences = true;
    const other = path.resolve(path.dirname(file), value);
    const name = store(isPlugin ? embedReferences(other, store, true) : inlineKubeconfig(other));
    return `${DIRECTORY_PLACEHOLDER}/${name}`;
  });
  return hasReferences ? `${rewritten}\n` : text;
}

/** Returns a kubeconfig with its certificates and token inlined. */
function inlineKubeconfig(file: string): string {
  readBounded(file);
  const { url, proxyUrl, tls, token, login, impersonation } = readWebhookConnection(file, ['https:', 'http:']);
  const data = (text: unknown) => (typeof text === 'string' ? Buffer.from(text).toString('base64') : undefined);
  const isInsecure = tls.rejectUnauthorized === false;
  const cluster = {
    server: url,
    'proxy-url': proxyUrl,
    'certificate-authority-data': data(tls.ca),
    'insecure-skip-tls-verify': isInsecure,
    'tls-server-name': tls.servername,
  };
  const user = {
    'client-certificate-data': data(tls.cert),
    'client-key-data': data(tls.key),
    token,
    ...login,
    ...impersonation.fields,
  };
  return `${JSON.stringify({ clusters: [{ cluster }], users: [{ user }] }, undefined, 2)}\n`;
}

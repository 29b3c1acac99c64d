/** Parses `--image-credential-provider-config`: a kubelet CredentialProviderConfig in YAML or JSON. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { CredentialProvider } from '../../node-agent/containers/credential-providers.js';
import { parseDuration } from '../../schemas/cel/values/time.js';
import { invalid, notSupported, required } from '../../schemas/meta/field-errors.js';
import { FieldReader } from '../../schemas/encoding/yaml/field-reader.js';
import { readSettings } from '../../schemas/encoding/yaml/read-settings.js';

const FLAG = '--image-credential-provider-config';
const PROTOCOLS = ['v1', 'v1beta1', 'v1alpha1'].map((version) => `credentialprovider.kubelet.k8s.io/${version}`);
const FIELDS = ['name', 'matchImages', 'defaultCacheDuration', 'apiVersion', 'args', 'env', 'tokenAttributes'];

/** Throws an Error with one line per problem. */
export function readCredentialProviders(file?: string, directory?: string): readonly CredentialProvider[] {
  if (file === undefined || directory === undefined)
    throw new Error(`${FLAG} and --image-credential-provider-bin-dir must be used together`);
  const reader = new FieldReader();
  const fields = reader.fields(documentIn(file), '', ['apiVersion', 'kind', 'providers']);
  if (fields['kind'] !== 'CredentialProviderConfig')
    reader.report('the file must have "apiVersion: kubelet.config.k8s.io/v1" and "kind: CredentialProviderConfig"');
  const listed = reader.list(fields['providers'], 'providers');
  if (listed.length === 0) reader.reject(required('providers', 'at least 1 item in plugins is required'));
  const providers = listed.map((entry, i) => readProvider(reader, entry, `providers[${i}]`, directory));
  if (reader.problems.length > 0) throw new Error(`${FLAG} ${file}: ${reader.problems.join('\n  ')}`);
  return providers;
}

function documentIn(file: string): unknown {
  try {
    return readSettings(readFileSync(file));
  } catch (error) {
    throw new Error(`${FLAG} ${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

function readProvider(reader: FieldReader, value: unknown, at: string, directory: string): CredentialProvider {
  const fields = reader.fields(value, at, FIELDS);
  const text = (name: string) => reader.text(fields[name], `${at}.${name}`);
  const [name, apiVersion, duration] = [text('name'), text('apiVersion'), text('defaultCacheDuration')];
  const program = path.resolve(directory, name);
  if (/^\.*$|\//.test(name) || !existsSync(program))
    reader.reject(invalid(`${at}.name`, name, `must be the name of an executable in ${directory}`));
  if (!PROTOCOLS.includes(apiVersion)) reader.reject(notSupported(`${at}.apiVersion`, apiVersion, PROTOCOLS));
  const cacheMs = Number(parseDuration(duration)?.nanos ?? -1) / 1e6;
  if (cacheMs < 0) reader.reject(invalid(`${at}.defaultCacheDuration`, duration, 'must be a duration, such as 12h'));
  const matchImages = reader.texts(fields['matchImages'], `${at}.matchImages`);
  if (matchImages.length === 0)
    reader.reject(required(`${at}.matchImages`, 'at least 1 item in matchImages is required'));
  if (fields['tokenAttributes'])
    reader.report(`${at}.tokenAttributes: passing service account tokens to credential providers is not supported`);
  const variables = reader.list(fields['env'], `${at}.env`).map((entry, i) => {
    const variable = reader.fields(entry, `${at}.env[${i}]`, ['name', 'value']);
    return ['name', 'value'].map((field) => reader.text(variable[field], `${at}.env[${i}].${field}`));
  });
  const env = { ...process.env, ...Object.fromEntries(variables) };
  return { program, args: reader.texts(fields['args'], `${at}.args`), env, matchImages, apiVersion, cacheMs };
}

/** Collects a node's own registry credentials. */
import { readFile, stat } from 'node:fs/promises';
import { parseImageReference } from '../../schemas/kinds/pod/image-reference.js';
import type { NodeLogins } from './container-runtime.js';
import type { CredentialHelpers, HelperSettings } from './credential-helpers.js';
import type { CredentialProviders } from './credential-providers.js';

export type FindLogins = (reference: string) => Promise<NodeLogins>;

export interface LoginSource {
  readonly logins?: FindLogins | undefined;
}

export interface LoginStores {
  /** In the format of `docker login`. They need not exist. */
  readonly files: readonly string[];
  readonly helpers: Pick<CredentialHelpers, 'loginsFor'>;
  readonly providers?: Pick<CredentialProviders, 'loginsFor'> | undefined;
}

type DockerConfig = HelperSettings & { readonly auths?: unknown };

/** Rereads the files every time, because users log in after a pull has failed. */
export async function readLogins({ files, helpers, providers }: LoginStores, reference: string): Promise<NodeLogins> {
  const domain = parseImageReference(reference)?.domain;
  if (domain === undefined) return mergeLogins([]);
  const fromFile = async (file: string): Promise<NodeLogins> => {
    // A user without root cannot even tell whether the kubelet's file exists.
    if (!(await stat(file).catch(() => undefined))) return mergeLogins([]);
    const text = await readFile(file, 'utf8').catch((error: NodeJS.ErrnoException) => error);
    if (typeof text !== 'string')
      return { configs: [], failures: [`the node's file ${file} cannot be read (${text.code})`] };
    const config = parseConfig(text);
    if (!config) return { configs: [], failures: [`the node's file ${file} is not valid JSON`] };
    const stored = { configs: config.auths ? [JSON.stringify({ auths: config.auths })] : [], failures: [] };
    return mergeLogins([await helpers.loginsFor(config, domain), stored]);
  };
  return mergeLogins(
    await Promise.all([...files.map(fromFile), ...(providers ? [providers.loginsFor(reference)] : [])]),
  );
}

export const mergeLogins = (all: readonly NodeLogins[]): NodeLogins => ({
  configs: all.flatMap(({ configs }) => configs),
  failures: all.flatMap(({ failures }) => failures),
});

function parseConfig(text: string): DockerConfig | undefined {
  try {
    return (JSON.parse(text.trim() || '{}') as DockerConfig | null) ?? {};
  } catch {
    return undefined;
  }
}

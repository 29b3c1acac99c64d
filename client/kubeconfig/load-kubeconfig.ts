/** Merges kubeconfig files by kubectl's rule: the first file that sets a value or defines a name wins. */
import { readFileSync } from 'node:fs';
import { decodeText } from '../../schemas/encoding/yaml/decode-text.js';
import { parseYamlText } from '../../schemas/encoding/yaml/parse-yaml.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import { KubeconfigEntry } from './kubeconfig-entry.js';

/** Fields in which words such as `no` and `007` need no quotes. */
const TEXTS = new Set(['name', 'current-context', 'context', 'token', 'username', 'password', 'args', 'env']);

/** One context. Entries that it does not use may be incomplete. */
export interface Kubeconfig {
  readonly cluster: KubeconfigEntry;
  readonly user: KubeconfigEntry;
  readonly namespace: string;
}

/** Skips missing and empty files. `contextName` replaces the current context. Throws a one-line Error. */
export function loadKubeconfig(files: readonly string[], contextName?: string): Kubeconfig {
  const parts = files.flatMap(loadFile);
  const find = (type: string, name: string): KubeconfigEntry | undefined => findEntry(parts, type, name);
  const name = contextName ?? parts.map((part) => part.text('current-context')).find(Boolean);
  if (name === undefined) throw new Error('the kubeconfig has no current context: select one with --context');
  const context = find('context', name);
  if (!context) throw new Error(`the kubeconfig has no context ${JSON.stringify(name)}`);
  const cluster = find('cluster', context.text('cluster'));
  if (!cluster?.text('server')) throw new Error(`the kubeconfig has no server for the context ${JSON.stringify(name)}`);
  const user = find('user', context.text('user')) ?? new KubeconfigEntry('user', '', {}, '');
  return { cluster, user, namespace: context.text('namespace') || 'default' };
}

/** The user as its file defines it now, if it still does. Throws a one-line Error. */
export const reloadUser = ({ file, name }: KubeconfigEntry): KubeconfigEntry | undefined =>
  findEntry(loadFile(file), 'user', name);

/** The clusters and users of all contexts. Skips missing files. Throws a one-line Error. */
export function loadClustersAndUsers(files: readonly string[]): KubeconfigEntry[] {
  const entriesOf = (part: KubeconfigEntry, type: string): KubeconfigEntry[] =>
    part.entries(`${type}s`).map((entry) => entry.child(type, entry.text('name')));
  return files.flatMap(loadFile).flatMap((part) => [...entriesOf(part, 'cluster'), ...entriesOf(part, 'user')]);
}

function findEntry(parts: readonly KubeconfigEntry[], type: string, name: string): KubeconfigEntry | undefined {
  return parts
    .flatMap((part) => part.entries(`${type}s`))
    .find((entry) => entry.text('name') === name)
    ?.child(type, name);
}

function loadFile(file: string): KubeconfigEntry[] {
  try {
    // The file may be UTF-16, which PowerShell writes when output is redirected.
    const fields = parseYamlText(decodeText(readFileSync(file)), TEXTS).value ?? {};
    if (!isJsonObject(fields)) throw new Error('it is not a map of fields');
    return [new KubeconfigEntry('file', file, fields, file)];
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw new Error(`failed to load kubeconfig ${file}: ${(error as Error).message}`, { cause: error });
  }
}

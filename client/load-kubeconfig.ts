/** Merges kubeconfig files by kubectl's rule: the first file that sets a value or defines a name wins. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import { decodeText } from '../schemas/encoding/yaml/decode-text.js';
import { ImpersonatingKubeconfig, withImpersonation } from './impersonating-kubeconfig.js';

/** Skips missing and empty files. Throws a one-line Error for any other that it cannot load. */
export function loadKubeconfig(files: readonly string[]): KubeConfig {
  const parts = files.map(loadFile);
  const merged = new ImpersonatingKubeconfig();
  merged.loadFromOptions({
    clusters: firstOfEachName(parts.flatMap(({ clusters }) => clusters)),
    contexts: firstOfEachName(parts.flatMap(({ contexts }) => contexts)),
    users: firstOfEachName(parts.flatMap(({ users }) => users)),
    currentContext: parts.find(({ currentContext }) => currentContext)?.currentContext ?? '',
  });
  return merged;
}

function loadFile(file: string): KubeConfig {
  const config = new KubeConfig();
  try {
    // The file may be UTF-16, which PowerShell writes when output is redirected.
    const text = decodeText(readFileSync(file));
    if (text.split('\n').some((line) => !/^(#|---$|$)/.test(line.trim()))) config.loadFromString(text);
    if (config.users.length > 0) config.users = withImpersonation(config.users, text);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return config;
    // Further lines of a YAML error quote the file, which holds credentials.
    throw new Error(`failed to load kubeconfig ${file}: ${(error as Error).message.split('\n')[0]}`, { cause: error });
  }
  config.makePathsAbsolute(path.dirname(file));
  return config;
}

const firstOfEachName = <T extends { readonly name: string }>(entries: readonly T[]): T[] =>
  [...Map.groupBy(entries, ({ name }) => name).values()].map(([first]) => first!);

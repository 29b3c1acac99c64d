/** Where a node finds its own registry credentials, with any container runtime. */
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';

/** The directory of the docker CLI's settings. */
export const clientConfigDirectory = (): string => process.env['DOCKER_CONFIG'] || path.join(homedir(), '.docker');

/** The kubelet's file, and the one that `docker login` writes. */
export const registryCredentialFiles = (): string[] => [
  '/var/lib/kubelet/config.json',
  path.join(clientConfigDirectory(), 'config.json'),
];

export const readRegistryLogins = (): string[] => registryCredentialFiles().flatMap(loginsIn);

function loginsIn(file: string): string[] {
  try {
    return [JSON.stringify({ auths: (JSON.parse(readFileSync(file, 'utf8')) as { auths?: unknown }).auths })];
  } catch {
    return [];
  }
}

/** Collects a node's own registry credentials. */
import { readFile } from 'node:fs/promises';
import type { CredentialProviders } from './credential-providers.js';

export interface LoginSources {
  /** Files in the format of `docker login`. They need not exist. */
  readonly loginFiles?: readonly string[];
  readonly credentials?: Pick<CredentialProviders, 'loginsFor'> | undefined;
}

/** Rereads the files every time, because users log in after a pull has failed. */
export async function readLogins(
  { loginFiles = [], credentials }: LoginSources,
  reference: string,
): Promise<readonly string[]> {
  const loginTexts = await Promise.all(loginFiles.map((file) => readFile(file, 'utf8').catch(() => '')));
  return [...loginTexts, ...((await credentials?.loginsFor(reference)) ?? [])];
}

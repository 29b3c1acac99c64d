/** Persists the cluster DNS address, which running pods have in their resolv.conf. */
import { readFile } from 'node:fs/promises';
import { isIPv4 } from 'node:net';
import { FileText } from '../housekeeping/persisted-text.js';
import { addressFile } from './dns-files.js';

export async function loadDnsAddress(dataDirectory: string): Promise<string | undefined> {
  const text = await readFile(addressFile(dataDirectory), 'utf8').catch(() => '');
  return isIPv4(text.trim()) ? text.trim() : undefined;
}

/** Replaces the file atomically, because a crash would otherwise lose the address that running pods query. */
export async function saveDnsAddress(dataDirectory: string, address: string): Promise<void> {
  await new FileText(addressFile(dataDirectory)).write(`${address}\n`);
}

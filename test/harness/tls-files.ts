/** Generates certificates for a test's server. */
import { Certificates, type RecordStore, serverNames } from '../../gateway/access/certificates.js';
import type { TlsFiles } from '../../gateway/http/https-server.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemRandom } from '../../runtime/process/random.js';

export interface TestTls extends TlsFiles {
  /** The administrator's client certificate. */
  readonly admin: { readonly cert: string; readonly key: string; readonly ca: string };
}

export async function tlsFiles(): Promise<TestTls> {
  const certificates = new Certificates(memoryRecords(), new SystemClock(), new SystemRandom());
  const { ca, server, admin } = await certificates.ensure(serverNames('127.0.0.1', undefined));
  const { certificatePem, keyPem } = server;
  const identity = { cert: admin.certificatePem, key: admin.keyPem, ca: ca.certificatePem };
  return { certificatePem, keyPem, caPem: ca.certificatePem, admin: identity };
}

export function memoryRecords(): RecordStore {
  const kept = new Map<string, Uint8Array>();
  return {
    getRecord: async (name) => kept.get(name),
    putRecord: async (name, bytes) => void kept.set(name, bytes),
    putRecordIfAbsent: async (name, bytes) => kept.get(name) ?? (kept.set(name, bytes), bytes),
  };
}

/** Generates a pod's private key, and the PKCS#10 request that proves its possession to the signer. */
import { generateKeyPair, type KeyObject, sign } from 'node:crypto';
import { promisify } from 'node:util';
import { bitString, element, integer, oid, sequence, tagged } from '../../../schemas/encoding/der.js';
import { VolumeError } from '../pod-volumes.js';

export interface PodKey {
  /** PKCS #8, as PEM. */
  readonly key: string;
  /** A request without a subject or extensions, as DER in base64. */
  readonly stub: string;
}

interface KeyType {
  generate(): Promise<{ publicKey: KeyObject; privateKey: KeyObject }>;
  readonly digest: string | null;
  readonly algorithm: Buffer;
}

const generate = promisify(generateKeyPair);
const NULL = element(0x05);

/** One at a time, because the thread pool also does all file I/O of the process. */
let lastRsa: Promise<unknown> = Promise.resolve();

const rsa = (modulusLength: number): KeyType => ({
  generate: () => {
    const pair = lastRsa.then(() => generate('rsa', { modulusLength }));
    lastRsa = pair.catch(() => {});
    return pair;
  },
  digest: 'sha256',
  algorithm: sequence(oid('1.2.840.113549.1.1.11'), NULL),
});

const ecdsa = (namedCurve: string, digest: string, arc: number): KeyType => ({
  generate: () => generate('ec', { namedCurve }),
  digest,
  algorithm: sequence(oid(`1.2.840.10045.4.3.${arc}`)),
});

const KEY_TYPES = new Map<string, KeyType>([
  ['RSA3072', rsa(3072)],
  ['RSA4096', rsa(4096)],
  ['ECDSAP256', ecdsa('P-256', 'sha256', 2)],
  ['ECDSAP384', ecdsa('P-384', 'sha384', 3)],
  ['ECDSAP521', ecdsa('P-521', 'sha512', 4)],
  ['ED25519', { generate: () => generate('ed25519'), digest: null, algorithm: sequence(oid('1.3.101.112')) }],
]);

/** Runs off the main thread, because an RSA key takes seconds. */
export async function generatePodKey(keyType: string): Promise<PodKey> {
  const type = KEY_TYPES.get(keyType);
  if (!type) throw new VolumeError(`unknown key type "${keyType}"`);
  const { publicKey, privateKey } = await type.generate();
  const version = integer(Buffer.from([0]));
  const info = sequence(version, sequence(), publicKey.export({ type: 'spki', format: 'der' }), tagged(0, true));
  const request = sequence(info, type.algorithm, bitString(sign(type.digest, info, privateKey)));
  return { key: privateKey.export({ type: 'pkcs8', format: 'pem' }) as string, stub: request.toString('base64') };
}

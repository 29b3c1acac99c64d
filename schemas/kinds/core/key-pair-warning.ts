/** Finds out why the certificate and key of a TLS Secret are no usable pair, in the words of Go's `tls.X509KeyPair`. */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';

const typesOfBlocks = (pem: string): string[] =>
  pem.includes('-----END ') ? [...pem.matchAll(/^-----BEGIN ([A-Z\d ]{1,64})-----/gm)].map(([, type]) => type!) : [];

const isKey = (type: string): boolean => type.endsWith('PRIVATE KEY');

function findMissingCertificate(types: readonly string[]): string | undefined {
  if (types.includes('CERTIFICATE')) return undefined;
  if (types.length === 0) return 'failed to find any PEM data in certificate input';
  if (types.length === 1 && isKey(types[0]!))
    return 'failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched';
  return `failed to find "CERTIFICATE" PEM block in certificate input after skipping PEM blocks of the following types: [${types.join(' ')}]`;
}

function findMissingKey(types: readonly string[]): string | undefined {
  if (types.some(isKey)) return undefined;
  if (types.length === 0) return 'failed to find any PEM data in key input';
  if (types.join() === 'CERTIFICATE') return 'found a certificate rather than a key in the PEM for the private key';
  return `failed to find PEM block with type ending in "PRIVATE KEY" in key input after skipping PEM blocks of the following types: [${types.join(' ')}]`;
}

function attempt<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}

/** The arguments are in base64, as in a Secret's data. */
export function findKeyPairWarning(certificateData: string, keyData: string): string | undefined {
  const [certificatePem, keyPem] = [certificateData, keyData].map((data) =>
    Buffer.from(data, 'base64').toString('latin1'),
  );
  const missing = findMissingCertificate(typesOfBlocks(certificatePem!)) ?? findMissingKey(typesOfBlocks(keyPem!));
  if (missing) return `tls: ${missing}`;
  const certificate = attempt(() => new X509Certificate(certificatePem!));
  if (!certificate) return 'x509: malformed certificate';
  // Without a passphrase, OpenSSL could prompt for that of an encrypted key.
  const key = attempt((): KeyObject => createPrivateKey({ key: keyPem!, passphrase: '' }));
  if (!key) return 'tls: failed to parse private key';
  return attempt(() => certificate.checkPrivateKey(key)) ? undefined : 'tls: private key does not match public key';
}

/** Sample contents of the files that settings refer to. */
const secretOf = (name: string): string => Buffer.from(name.padEnd(32, '.')).toString('base64');

/** An EncryptionConfiguration for Secrets. Each provider is `identity` or the name of an AES-GCM key. */
export function encryptionConfig(...providers: readonly string[]): string {
  const providerOf = (name: string) =>
    name === 'identity' ? { identity: {} } : { aesgcm: { keys: [{ name, secret: secretOf(name) }] } };
  const resources = [{ resources: ['secrets'], providers: providers.map(providerOf) }];
  return JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources });
}

/** Generates kubeconfig files. */
import type { CertificateAndKey } from './certificate.js';

export interface KubeconfigOptions {
  /** `https://127.0.0.1:6443` */
  readonly server: string;
  readonly caPem: string;
  readonly user: CertificateAndKey;
  /** The name of the cluster and of the context. */
  readonly name: string;
  /** Defaults to `<name>-admin`. */
  readonly userName?: string;
}

const base64 = (text: string) => Buffer.from(text).toString('base64');

/** Quotes a word that YAML could parse as something other than a string. */
const yamlWord = (word: string) =>
  /^(?!(?:true|false|yes|no|on|off|null|y|n)$)[a-z][\w-]*$/i.test(word) ? word : JSON.stringify(word);

/** Returns YAML with the credentials embedded, so that the file can be copied to another machine. */
export function kubeconfig({ server, caPem, user, name, userName = `${name}-admin` }: KubeconfigOptions): string {
  const [context, owner] = [yamlWord(name), yamlWord(userName)];
  return `apiVersion: v1
kind: Config
clusters:
- name: ${context}
  cluster:
    server: ${server}
    certificate-authority-data: ${base64(caPem)}
contexts:
- name: ${context}
  context:
    cluster: ${context}
    user: ${owner}
current-context: ${context}
users:
- name: ${owner}
  user:
    client-certificate-data: ${base64(user.certificatePem)}
    client-key-data: ${base64(user.keyPem)}
`;
}

/**
 * Whether a kubeconfig, which kubectl may have rewritten, contains all of these values. Each is matched up to the end
 * of its line, because the data of one CA can be a prefix of the data of two.
 */
export function kubeconfigMatches(text: string, { server, caPem, user, name }: KubeconfigOptions): boolean {
  const secrets = [caPem, user.certificatePem, user.keyPem].map((pem) => `-data: ${base64(pem)}`);
  return [`server: ${server}`, `name: ${yamlWord(name)}`, ...secrets].every((fact) => text.includes(`${fact}\n`));
}

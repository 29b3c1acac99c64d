/** The text of a kubeconfig. */
import type { CertificateAndKey } from './certificate.js';

export interface KubeconfigFacts {
  /** `https://127.0.0.1:6443` */
  readonly server: string;
  readonly caPem: string;
  readonly user: CertificateAndKey;
  /** Name of cluster and context. */
  readonly name: string;
  /** The administrator's where it is absent. */
  readonly userName?: string;
}

const base64 = (text: string) => Buffer.from(text).toString('base64');

/** A word that YAML could take for a number or a boolean is quoted. */
const yamlWord = (word: string) =>
  /^(?!(?:true|false|yes|no|on|off|null|y|n)$)[a-z][\w-]*$/i.test(word) ? word : JSON.stringify(word);

/** YAML with everything inline, so that the file can be copied elsewhere. */
export function kubeconfig({ server, caPem, user, name, userName = `${name}-admin` }: KubeconfigFacts): string {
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

/** Whether this kubeconfig, which kubectl may have written anew meanwhile, has all of these facts. Each is a whole value: the text for one authority may be how that for two begins. */
export function leadsTo(text: string, { server, caPem, user, name }: KubeconfigFacts): boolean {
  const secrets = [caPem, user.certificatePem, user.keyPem].map((pem) => `-data: ${base64(pem)}`);
  return [`server: ${server}`, `name: ${yamlWord(name)}`, ...secrets].every((fact) => text.includes(`${fact}\n`));
}

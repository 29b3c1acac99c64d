/** Reads the API server address and the admin credentials from a kubeconfig. */
import { readFileSync } from 'node:fs';
import type { Target } from './target.js';

export function targetOf(kubeconfig: string): Target {
  const text = readFileSync(kubeconfig, 'utf8');
  const field = (name: string) => new RegExp(`${name}: (\\S+)`).exec(text)![1]!;
  const pem = (name: string) => Buffer.from(field(name), 'base64').toString();
  const { hostname, port } = new URL(field('server'));
  return {
    host: hostname,
    port: Number(port),
    ca: pem('certificate-authority-data'),
    cert: pem('client-certificate-data'),
    key: pem('client-key-data'),
  };
}

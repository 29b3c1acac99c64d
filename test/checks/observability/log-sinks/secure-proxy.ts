/** Puts TLS and a password in front of an engine. conda-forge's OpenSearch has no security plugin. */
import { once } from 'node:events';
import { request } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tlsFiles } from '../../../harness/fixtures/tls-files.js';

export interface SecureProxy {
  readonly url: string;
  readonly caPem: string;
  readonly close: () => void;
}

/** `login` is `user:password`. */
export async function startSecureProxy(engineUrl: string, login: string): Promise<SecureProxy> {
  const { certificatePem: cert, keyPem: key, admin } = await tlsFiles();
  const server = createServer({ cert, key }, (incoming, response) => {
    const { method, url, headers } = incoming;
    if (headers.authorization !== `Basic ${btoa(login)}`) return void response.writeHead(401).end();
    const forwarded = request(engineUrl + url, { method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode!, answer.headers)),
    );
    incoming.pipe(forwarded.on('error', () => response.destroy()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, caPem: admin.ca, close: () => server.close().closeAllConnections() };
}

/** The address of a Docker Engine. It is plain data, so it can be passed on and stored in a file. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

export type DockerAddress =
  | { readonly socketPath: string }
  | {
      readonly host: string;
      readonly port: number;
      /**
       * A directory with ca.pem, cert.pem and key.pem, as far as needed. Without it, the connection does not use TLS.
       */
      readonly certificates?: string | undefined;
    };

/** Formats the address like DOCKER_HOST: `unix:///run/docker.sock` or `tcp://127.0.0.1:2376`. */
export function dockerHostOf(address: DockerAddress): string {
  if ('socketPath' in address) return `unix://${address.socketPath}`;
  const { host, port } = address;
  return `tcp://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/**
 * Returns dockerode's options. Every field is set, even if it does not apply: dockerode fills absent ones from
 * DOCKER_HOST and related variables, and a host from there would override our socket. Throws if a certificate is
 * unreadable.
 */
export function dockerOptions(address: DockerAddress) {
  const unix = { socketPath: undefined, host: undefined, port: undefined, protocol: 'http' } as const;
  const plain = { ...unix, ca: undefined, cert: undefined, key: undefined, timeout: undefined };
  if ('socketPath' in address) return { ...plain, socketPath: address.socketPath };
  const { host, port, certificates } = address;
  if (certificates === undefined) return { ...plain, host, port };
  return { ...plain, host, port, protocol: 'https' as const, ...pemsOf(certificates) };
}

/** The client certificate and key exist only if the engine requires them. */
function pemsOf(directory: string) {
  const pem = (name: string) => {
    const file = path.join(directory, name);
    return existsSync(file) ? readFileSync(file) : undefined;
  };
  return { ca: pem('ca.pem'), cert: pem('cert.pem'), key: pem('key.pem') };
}

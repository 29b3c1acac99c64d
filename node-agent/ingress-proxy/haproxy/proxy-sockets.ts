/** Sends commands to HAProxy through the sockets in its directory. */
import { closeSync, constants, openSync } from 'node:fs';
import { connect } from 'node:net';

const DEADLINE_MS = 5_000;
const ANSWER_BYTES_MAX = 1_000_000;

export type ProxySocket = 'master.sock' | 'worker.sock';

export class ProxySockets {
  readonly #directoryFd: number;

  constructor(directory: string) {
    this.#directoryFd = openSync(directory, constants.O_RDONLY | constants.O_DIRECTORY);
  }

  /** Rejects if HAProxy does not respond. */
  request(socket: ProxySocket, text: string, payload?: string): Promise<string> {
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    // The directory's path may exceed the kernel's limit for socket paths.
    const connection = connect({ path: `/proc/self/fd/${this.#directoryFd}/${socket}` });
    let answer = '';
    connection.setEncoding('utf8');
    connection.setTimeout(DEADLINE_MS, () =>
      connection.destroy(new Error('timed out waiting for a response from HAProxy')),
    );
    connection.on('data', (part: string) => {
      answer += part;
      if (answer.length > ANSWER_BYTES_MAX) connection.destroy(new Error('the response from HAProxy is too large'));
    });
    connection.on('error', reject);
    connection.on('close', () => resolve(answer.trim()));
    connection.end(payload === undefined ? `${text}\n` : `${text} <<\n${payload}\n`);
    return promise;
  }

  close(): void {
    closeSync(this.#directoryFd);
  }
}

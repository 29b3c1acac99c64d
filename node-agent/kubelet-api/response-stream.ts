/** Adapts an HTTP response to a BusStream. Data written to the stream becomes the response body. */
import type { ServerResponse } from 'node:http';
import type { BusStream } from '../../bus/stream.js';
import { StatusError } from '../../schemas/errors.js';

/** An error before the first byte sets the response status. A later error aborts the response. */
export function responseStream(response: ServerResponse): BusStream {
  const closed = new Promise<undefined>((resolve) => response.once('close', () => resolve(undefined)));
  return {
    closed,
    frames: (async function* () {})(),
    async write(_channel, data) {
      if (response.destroyed) throw new Error('the client closed the connection');
      if (response.write(data)) return;
      await Promise.race([closed, new Promise<void>((resolve) => response.once('drain', resolve))]);
    },
    end() {},
    close(error) {
      if (!error) response.end();
      else if (response.headersSent) response.destroy();
      else response.writeHead(error instanceof StatusError ? error.code : 500).end(`${error.message}\n`);
    },
  };
}

import { Writable } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import test from 'ava';
import type { BodyResponse } from '../../../../gateway/api-request.js';
import { LargeResponses } from '../../../../gateway/http/large-responses.js';

const MB = 1024 * 1024;
const aResponse = (length: number): BodyResponse => ({ status: 200, headers: {}, body: Buffer.alloc(length) });

/** Consumes chunks only while `reads` is true. */
class Client extends Writable {
  taken = 0;
  constructor(private readonly reads: boolean) {
    super({ highWaterMark: 1 });
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.taken += chunk.length;
    if (this.reads) setImmediate(done);
  }
}

test('large responses get a 429 while too many bytes are unread, but small responses never do', async (t) => {
  const answers = new LargeResponses(3 * MB);
  const response = aResponse(2 * MB);
  const reader = new Client(false);
  t.is(answers.admit(response), response);
  const sending = answers.send(reader, response.body);
  await turn();
  t.is(answers.admit(response).status, 429);
  const short = aResponse(1000);
  t.is(answers.admit(short), short);
  reader.destroy();
  await sending;
  t.is(answers.admit(response), response);
});

test('a client that stops reading is disconnected, but one that keeps reading is not', async (t) => {
  const answers = new LargeResponses(10 * MB, 5);
  const alive = setInterval(() => undefined, 50); // Keeps the event loop alive, like a server's sockets.
  t.teardown(() => clearInterval(alive));
  const [idle, busy] = [new Client(false), new Client(true)];
  const { body } = aResponse(MB);
  await Promise.all([answers.send(idle, body), answers.send(busy, body)]);
  t.true(idle.destroyed);
  t.true(idle.taken < MB);
  t.is(busy.taken, MB);
});

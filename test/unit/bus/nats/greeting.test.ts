import { PassThrough } from 'node:stream';
import test from 'ava';
import { readGreeting } from '../../../../bus/nats/greeting.js';

const { signal } = new AbortController();

test('a greeting may arrive in parts, and the bytes behind it are kept apart', async (t) => {
  const stream = new PassThrough();
  const reading = readGreeting(stream, signal);
  for (const part of ['INFO {"proto"', ':1}\r', '\nPING\r\n']) stream.write(part);
  const { info, line, rest } = await reading;
  t.deepEqual([info.proto, String(line), String(rest)], [1, 'INFO {"proto":1}\r\n', 'PING\r\n']);
  t.true(stream.isPaused());
});

test('a line that is no INFO, or has no end, is an unexpected response', async (t) => {
  for (const text of ['HTTP/1.1 400 Bad Request\r\n', 'INFO null\r\n', 'INFO {\r\n', `INFO {${' '.repeat(300_000)}`]) {
    const stream = new PassThrough();
    stream.write(text);
    await t.throwsAsync(readGreeting(stream, signal), { message: 'unexpected response from server' });
  }
});

test('a close or an abort ends the wait for a greeting', async (t) => {
  const stream = new PassThrough();
  const closed = readGreeting(stream, signal);
  stream.destroy();
  await t.throwsAsync(closed, { message: 'the connection was closed' });

  const attempt = new AbortController();
  const aborted = readGreeting(new PassThrough(), attempt.signal);
  attempt.abort();
  await t.throwsAsync(aborted, { name: 'AbortError' });
});

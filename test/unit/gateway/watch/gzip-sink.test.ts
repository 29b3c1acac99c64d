import { constants, gunzipSync } from 'node:zlib';
import test from 'ava';
import { GzipSink } from '../../../../gateway/watch/gzip-sink.js';
import { FakeSink } from '../../../harness/stage/gateway-fakes.js';

test('each write can be decompressed at once, and the finished stream has a valid checksum', (t) => {
  const sink = new FakeSink();
  const gzip = new GzipSink(sink);
  let sent = '';
  for (const text of ['one\n', 'many\n'.repeat(50_000), '', 'x'.repeat(16_383), 'ünï\n']) {
    gzip.write(Buffer.from(text));
    sent += text;
    t.true(gunzipSync(Buffer.concat(sink.writes), { finishFlush: constants.Z_SYNC_FLUSH }).toString() === sent);
  }
  gzip.end();
  const whole = Buffer.concat(sink.writes);
  t.true(gunzipSync(whole).toString() === sent);
  t.true(whole.length < sent.length / 10);
  t.is(sink.ending, 'end');
});

import { constants, createDeflate } from 'node:zlib';
import test from 'ava';
import { spdyDictionary } from '../../../../runtime/spdy/dictionary.js';
import { HeaderBlockReader, HeaderBlockWriter } from '../../../../runtime/spdy/header-block.js';
import { SpdyProtocolError } from '../../../../runtime/spdy/frames.js';

test('the header blocks of the first two kubectl streams are decoded with shared zlib state', async (t) => {
  const recorded = '78f9e3c6a7c26260606004a7b392a2d4c45c6851c29a0a0a6800000000ffff';
  const reader = new HeaderBlockReader();
  t.deepEqual([...(await reader.read(Buffer.from(recorded, 'hex')))], [['streamtype', 'error']]);
  t.deepEqual(
    [...(await reader.read(Buffer.from('c22ac5565c92925f5a02000000ffff', 'hex')))],
    [['streamtype', 'stdout']],
  );
});

test('consecutive written header blocks can be inflated', async (t) => {
  const writer = new HeaderBlockWriter();
  const reader = new HeaderBlockReader();
  for (const value of ['one', 'two', '']) {
    t.deepEqual([...(await reader.read(writer.write(new Map([['name', value]]))))], [['name', value]]);
  }
});

test('the dictionary has the checksum that clients send', (t) => {
  t.is(spdyDictionary.length, 1423);
  const deflate = createDeflate({ dictionary: spdyDictionary, finishFlush: constants.Z_SYNC_FLUSH });
  deflate.end('x');
  return new Promise<void>((resolve) => {
    deflate.once('data', (bytes: Buffer) => {
      t.is(bytes.subarray(2, 6).toString('hex'), 'e3c6a7c2');
      resolve();
    });
  });
});

test('a block with wrong lengths or invalid zlib data is a protocol error', async (t) => {
  const lying = new HeaderBlockWriter().write(new Map());
  lying[lying.length - 6] = 9; // Declares nine pairs, but contains none.
  await t.throwsAsync(new HeaderBlockReader().read(lying), { instanceOf: SpdyProtocolError, message: /is truncated/ });
  await t.throwsAsync(new HeaderBlockReader().read(Buffer.from('nonsense')), { instanceOf: SpdyProtocolError });
});

/** The contract for streams on a Bus. */
import assert from 'node:assert/strict';
import { NoResponderError } from '../../bus/bus.js';
import type { BusStream } from '../../bus/stream.js';
import { nodeStreamSubject } from '../../bus/subjects.js';
import { NotFoundError } from '../../schemas/errors.js';
import type { BusCheck } from './bus.js';

const subject = nodeStreamSubject('node-1');

export const busStreamContract: Readonly<Record<string, BusCheck>> = {
  'a stream carries frames both ways, in order, on their channels': async ({ caller, server, settled }) => {
    server.serveStreams(subject, (open, stream) => void echo(open, stream));
    await settled();
    const stream = await caller.openStream(subject, { kind: 'exec' });
    await stream.write(0, Buffer.from('one'));
    await stream.write(4, Buffer.from('two'));
    stream.end(0);
    const seen: string[] = [];
    for await (const { channel, data } of stream.frames) seen.push(`${channel}:${Buffer.from(data).toString()}`);
    assert.deepEqual(seen, ['9:exec', '0:one', '4:two', '0:']);
    assert.equal(await stream.closed, undefined);
  },

  'opening a stream that has no server fails immediately': async ({ caller }) => {
    await assert.rejects(caller.openStream(subject, {}), NoResponderError);
  },

  'after a server unsubscribes, new streams fail and open ones continue': async ({ caller, server, settled }) => {
    const serving = server.serveStreams(subject, (open, stream) => void echo(open, stream));
    await settled();
    const stream = await caller.openStream(subject, { kind: 'exec' });
    serving.unsubscribe();
    await settled();
    await assert.rejects(caller.openStream(subject, { kind: 'exec' }), NoResponderError);
    await stream.write(1, Buffer.from('still'));
    const seen: string[] = [];
    for await (const { data } of stream.frames) {
      seen.push(Buffer.from(data).toString());
      if (seen.length === 2) break;
    }
    assert.deepEqual(seen, ['exec', 'still']);
    stream.close();
  },

  'concurrent streams do not mix their frames': async ({ caller, server, settled }) => {
    server.serveStreams(subject, (open, stream) => void echo(open, stream));
    await settled();
    const texts = await Promise.all(
      Array.from({ length: 20 }, async (_, n) => {
        const stream = await caller.openStream(subject, { kind: `s${n}` });
        await stream.write(1, Buffer.from(`-${n}`));
        stream.end(1);
        let text = '';
        for await (const { data } of stream.frames) text += Buffer.from(data).toString();
        return text;
      }),
    );
    assert.deepEqual(
      texts,
      Array.from({ length: 20 }, (_, n) => `s${n}-${n}`),
    );
  },

  'a slow reader applies backpressure to the writer': async ({ caller, server, settled }) => {
    let far: BusStream | undefined;
    server.serveStreams(subject, (_open, stream) => {
      far = stream;
    });
    await settled();
    const stream = await caller.openStream(subject, {});
    let written = 0;
    const writing = (async () => {
      for (; written < 64; written++) await stream.write(0, new Uint8Array(64 * 1024));
    })();
    await settled();
    await settled();
    assert.ok(written < 32, `${written} frames of 64 KiB were accepted without a reader`);
    let read = 0;
    for await (const { data } of far!.frames) if ((read += data.length) === 64 * 64 * 1024) break;
    await writing;
    stream.close();
  },

  'the error that closes a stream reaches the other side, and later writes fail': async (stage) => {
    const { caller, server, settled } = stage;
    server.serveStreams(subject, (_open, stream) => stream.close(new Error('no such container')));
    await settled();
    const stream = await caller.openStream(subject, {});
    assert.equal((await stream.closed)?.message, 'no such container');
    await assert.rejects(stream.write(0, Buffer.from('late')));
  },

  'a Status error that closes a stream keeps its class': async ({ caller, server, settled }) => {
    const about = { group: '', resource: 'pods', name: 'web' };
    server.serveStreams(subject, (_open, stream) => stream.close(new NotFoundError(about)));
    await settled();
    const stream = await caller.openStream(subject, {});
    assert.ok((await stream.closed) instanceof NotFoundError);
  },

  'frames written before a close can be read after it': async ({ caller, server, settled }) => {
    server.serveStreams(subject, (_open, stream) => {
      void stream.write(1, Buffer.from('last words'));
      stream.close();
    });
    await settled();
    const stream = await caller.openStream(subject, {});
    assert.equal(await stream.closed, undefined);
    const seen: string[] = [];
    for await (const { data } of stream.frames) seen.push(Buffer.from(data).toString());
    assert.deepEqual(seen, ['last words']);
  },

  "closing a stream on the client side ends the server's read loop": async ({ caller, server, settled }) => {
    const ended = new Promise<Error | undefined>((resolve, reject) => {
      server.serveStreams(subject, (_open, stream) => {
        const read = async () => {
          for await (const _ of stream.frames);
          return stream.closed;
        };
        read().then(resolve, reject);
      });
    });
    await settled();
    const stream = await caller.openStream(subject, {});
    stream.close();
    assert.equal(await ended, undefined);
  },

  'a large frame arrives intact': async ({ caller, server, settled }) => {
    const far = new Promise<BusStream>((resolve) => server.serveStreams(subject, (_open, stream) => resolve(stream)));
    await settled();
    const stream = await caller.openStream(subject, {});
    const writing = stream.write(1, Buffer.alloc(1_500_000, 7));
    let read = 0;
    for await (const { data } of (await far).frames) {
      assert.ok(data.every((byte) => byte === 7));
      if ((read += data.length) === 1_500_000) break;
    }
    await writing;
  },
};

async function echo(open: unknown, stream: BusStream): Promise<void> {
  await stream.write(9, Buffer.from((open as { kind: string }).kind));
  for await (const { channel, data } of stream.frames) {
    if (data.length > 0) await stream.write(channel, data);
    else break;
  }
  stream.end(0);
  stream.close();
}

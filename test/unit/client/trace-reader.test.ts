import test from 'ava';
import { readerOf } from '../../../client/trace-reader.js';
import { ServerError } from '../../../client/cluster-client.js';

const [own, proxied] = ['/api/v1/nodes/a/network', '/api/v1/nodes/a/proxy/network'];

const read = (codes: Readonly<Record<string, number>>, path = own) =>
  readerOf({
    async get<T>(asked: string) {
      const code = codes[asked];
      if (code) throw new ServerError({ code, message: `${code} at ${asked}` });
      return asked as T;
    },
  }).get<string>(path);

test('nodes/network is read first, and nodes/proxy only if the server or the role lacks it', async (t) => {
  t.is(await read({}), own);
  t.is(await read({ [own]: 404 }), proxied);
  t.is(await read({ [own]: 403 }), proxied);
  await t.throwsAsync(read({ [own]: 503 }), { message: /503/ });
  await t.throwsAsync(read({ '/api/v1/nodes/network': 404 }, '/api/v1/nodes/network'), { message: /404/ });
});

test('a user who may not use nodes/proxy gets the error of nodes/network', async (t) => {
  await t.throwsAsync(read({ [own]: 403, [proxied]: 403 }), { message: /403 at \/api\/v1\/nodes\/a\/network/ });
  await t.throwsAsync(read({ [own]: 404, [proxied]: 403 }), { message: /404/ });
});

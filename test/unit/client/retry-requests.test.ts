import test from 'ava';
import { ServerError } from '../../../client/cluster-client.js';
import { retryRequests } from '../../../client/retry-requests.js';

const noPause = async () => {};
const reset = new Error('read ECONNRESET', { cause: { code: 'ECONNRESET' } });
const status = (code: number) => new ServerError({ code, message: `code ${code}` } as never);

test('a request is repeated after a reset connection and after 503', async (t) => {
  const errors = [reset, status(503)];
  const work = () => (errors.length > 0 ? Promise.reject(errors.shift()) : Promise.resolve('done'));
  t.is(await retryRequests(work, noPause), 'done');
});

test('other errors are not repeated, and an outage that lasts ends with its error', async (t) => {
  for (const [error, expected] of [
    [status(403), 1],
    [new Error('kubeconfig not found'), 1],
    [reset, 31],
  ] as const) {
    let calls = 0;
    const work = () => {
      calls++;
      return Promise.reject(error);
    };
    await t.throwsAsync(retryRequests(work, noPause), { is: error });
    t.is(calls, expected);
  }
});

import test from 'ava';
import { inBatches } from '../../../../actors/controllers/in-batches.js';
import { InternalError, ServiceUnavailableError } from '../../../../schemas/errors.js';

test("one object's error cancels no later batch, and an outage does", async (t) => {
  const countCalls = async (error: Error): Promise<number> => {
    let calls = 0;
    await t.throwsAsync(
      inBatches(Array.from({ length: 300 }), async () => {
        if (calls++ === 0) throw error;
      }),
      { is: error },
    );
    return calls;
  };
  t.is(await countCalls(new InternalError('failed calling webhook')), 300);
  t.is(await countCalls(new ServiceUnavailableError('no store')), 128);
});

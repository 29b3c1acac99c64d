/**
 * The responder in the bus benchmark: a plain NATS subscription that echoes each message, and a bus that does the same.
 */
import { connect } from '@nats-io/transport-node';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import { connectNatsBus } from '../../bus/nats-bus.js';
import { answerParent } from '../harness/subprocess.js';

export interface NatsAnswersRun {
  readonly url: string;
}

answerParent(async ({ url }: NatsAnswersRun): Promise<Record<string, never>> => {
  const nats = await connect({ servers: url });
  nats.subscribe('bare.echo', { callback: (_error, message) => nats.publish(message.reply!, message.data) });
  const bus = await connectNatsBus({
    cluster: 'bench',
    identity: { role: 'host', name: 'answers' },
    servers: [url],
    clock: new SystemClock(),
    random: new SystemRandom(),
    turn: new SystemTurn(),
  });
  for (const subject of ['ask.pods.0', 'ask.pods.1', 'ask.pods.2', 'ask.pods.3'])
    bus.serve(subject, ({ message }) => Promise.resolve(message));
  await nats.flush();
  await bus.roundTrip(5_000);
  return {};
});

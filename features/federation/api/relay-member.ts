/**
 * Joins a member's own connection to the hub's bus. The subjects on the hub's side come only from the authenticated
 * name, so nothing that a member sends can reach, or subscribe to, any others.
 */
import { AnswerLostError, type Ask, type Bus, type Subscription } from '../../../bus/bus.js';
import type { BusStream } from '../../../bus/stream.js';
import { memberAskSubject, memberHelloSubject, memberStreamSubject, memberUpSubject } from '../../../bus/subjects.js';
import { SharedSlots } from '../../../runtime/process/shared-slots.js';
import { BadRequestError, TooManyRequestsError } from '../../../schemas/errors.js';
import { memberLimits, type MemberStreamOpen } from '../../../schemas/messages/member-link.js';
import { isShallow } from '../../../schemas/messages/message-checks.js';
import { streamChannel } from '../../../schemas/messages/node-link.js';
import { partyOf } from '../../../gateway/access/user.js';

/** An agent has one heartbeat and one report in flight, and may retry both. */
const REQUESTS_MAX = 8;
/** One user's proxied requests, including watches. It keeps a stuck member from using up those of the others. */
const STREAMS_MAX = 500;
const BUDGET_MAX_MS = 30_000;
const HELLO_INTERVAL_MS = 200;

/** Returns a function that stops relaying. `now` is monotonic. */
export function relayMember(name: string, member: Bus, hub: Bus, now: () => number): () => void {
  const streams = new SharedSlots(STREAMS_MAX);
  let requests = 0;
  let greetedMs = Number.NEGATIVE_INFINITY;
  const askHub = async ({ method, message, budgetMs }: Ask) => {
    if (requests >= REQUESTS_MAX) throw new TooManyRequestsError('too many requests of this member are in progress');
    // Encoding it for the hub's bus would overflow the stack.
    if (!isShallow(message, 2 * memberLimits.statusDepthMax))
      throw new BadRequestError('the message is nested too deeply');
    const ask = { id: '', address: `member-link/${name}`, method, message, from: 'system' } as const;
    requests++;
    return hub
      .ask(memberUpSubject(name), { ...ask, budgetMs: Math.min(budgetMs, BUDGET_MAX_MS) })
      .finally(() => requests--);
  };
  // The bus would blame NATS.
  const explain = (error: Error | undefined) =>
    error && !member.isConnected() ? new AnswerLostError(`the member ${name} has disconnected`) : error;
  const subscriptions: Subscription[] = [
    member.serve(memberUpSubject(name), askHub),
    member.subscribe(memberHelloSubject(name), () => {
      if (now() - greetedMs < HELLO_INTERVAL_MS) return;
      greetedMs = now();
      hub.publish(memberHelloSubject(name), {});
    }),
    hub.serve(memberAskSubject(name), (ask) =>
      member.ask(memberAskSubject(name), ask).catch((error: Error) => Promise.reject(explain(error))),
    ),
    hub.serveStreams(memberStreamSubject(name), (open, near) => {
      const free = streams.tryTake(partyOf({ name: (open as MemberStreamOpen).user }));
      if (!free) return near.close(new Error(`too many requests to ${name} are in progress`));
      void near.closed.then(free);
      member.openStream(memberStreamSubject(name), open).then(
        (far) => Promise.all([copyFrames(near, far), copyFrames(far, near, explain)]),
        (error: Error) => near.close(explain(error)),
      );
    }),
  ];
  return () => {
    for (const subscription of subscriptions) subscription.unsubscribe();
  };
}

/** Never rejects. */
async function copyFrames(from: BusStream, to: BusStream, explain = (error?: Error) => error): Promise<void> {
  let hasEnded = false;
  try {
    for await (const { channel, data } of from.frames) {
      if (channel !== streamChannel.data || hasEnded) continue;
      hasEnded = data.length === 0;
      if (hasEnded) to.end(channel);
      else await to.write(channel, data);
    }
    to.close(explain(await from.closed));
  } catch {
    // `to` is closed. The other direction passes on its remaining frames, and then closes `from`.
  }
}

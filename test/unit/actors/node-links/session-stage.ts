/** A link stage with one running pod, in which a test records and intercepts the messages of `node-a`. */
import { type Ask, NoResponderError } from '../../../../bus/bus.js';
import { nodeDownSubject, nodeUpSubject } from '../../../../bus/subjects.js';
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import { SITE_LABEL } from '../../../../schemas/sites/site.js';
import { startLinkStage } from './link-stage.js';

interface Request {
  readonly method: string;
  readonly message: object;
  readonly atMs: number;
  reply?: unknown;
}

export async function startSessionStage({ isInSite = false } = {}) {
  const stage = await startLinkStage();
  const { bus, clock } = stage;
  const client = stage.controlPlane.clientFor('test');
  const patch = { metadata: { labels: { [SITE_LABEL]: 'shop' } } };
  if (isInSite) await client.patch('nodes', 'node-a', { patchType: 'merge', patch, target: '' });
  await stage.createPod('web', 'node-a');
  await stage.until(() => conditionOf(stage.pod('web')?.status?.conditions, 'Ready')?.status === 'True');
  await clock.advance(70_000); // Even in a site, a heartbeat has confirmed the pod by now.
  const requests: Request[] = [];
  /** `intercept` may throw, or return a changed request. */
  const link = { isCut: false, intercept: (ask: Ask): Ask => ask };
  const [ask, publish] = [bus.ask.bind(bus), bus.publish.bind(bus)];
  bus.ask = async (subject, message, options) => {
    if (subject !== nodeUpSubject('node-a')) return ask(subject, message, options);
    const request: Request = { method: message.method, message: message.message as object, atMs: clock.monotonic() };
    requests.push(request);
    if (link.isCut) throw new NoResponderError('the link is cut');
    return (request.reply = await ask(subject, link.intercept(message), options));
  };
  bus.publish = (subject, message) => {
    if (!link.isCut || subject !== nodeDownSubject('node-a')) publish(subject, message);
  };
  const pass = async (seconds: number) => {
    for (let i = 0; i < seconds; i++) await clock.advance(1_000);
  };
  const answered = (method: string) => requests.filter((request) => request.method === method && request.reply);
  return { stage, client, link, requests, answered, pass, agent: stage.fleet.machines.get('node-a')!.agent };
}

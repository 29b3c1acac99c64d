/** An agent whose NATS user may not subscribe to the feeds for all nodes. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { DeferredBus } from '../../../bus/deferred-bus.js';
import type { BusIdentity } from '../../../bus/nats/wire-subjects.js';
import { nodeDownSubject, nodesSubject } from '../../../bus/subjects.js';
import { openBus } from '../../../server/cluster/connections.js';
import { type ProcessPorts, processPorts } from '../../../server/process/process-ports.js';
import { Progress } from '../../../server/process/progress.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { NatsServer } from '../../harness/cluster/nats-server.js';
import { settled } from '../bus/nats-stage.js';

const found = findServer('nats-server');
const realTest = found.binary === undefined ? (title: string) => test.skip(`${title} (${found.why})`, () => {}) : test;

const ownSubjectsOnly = {
  publish: { allow: ['prod.up.node_a.>'] },
  subscribe: { allow: ['prod.down.node_a.>'] },
};

realTest(
  "an agent that lacks a permission receives its node's feeds, and logs one line about the denied ones",
  async (t) => {
    const host = '{ user: host, password: "p" }';
    const agent = `{ user: agent, password: "p", permissions: ${JSON.stringify(ownSubjectsOnly)} }`;
    const server = await NatsServer.start({ config: `authorization { users: [ ${host}\n${agent} ] }` });
    const lines: string[] = [];
    const note = (_fields: object, message: string) => void lines.push(message);
    const logger = { debug() {}, info() {}, warn: note, error: note };
    class Said extends Progress {
      override print(line: string): void {
        lines.push(line);
      }
    }
    const ports: ProcessPorts = processPorts(logger, new Said());
    const folder = mkdtempSync(path.join(tmpdir(), 'troupe-old-rights-'));
    t.teardown(async () => {
      await server.remove();
      rmSync(folder, { recursive: true });
    });
    const busPasswordFile = path.join(folder, 'password');
    writeFileSync(busPasswordFile, 'p', { mode: 0o600 });
    const open = async (identity: BusIdentity) => {
      const bus = `nats://${identity.role}@127.0.0.1:${server.port}`;
      const opened = await openBus({ bus, cluster: 'prod', busPasswordFile }, identity, ports);
      t.teardown(() => opened.close());
      return opened;
    };
    const speaker = await open({ role: 'host', name: 'h' });
    const hearer = await open({ role: 'agent', name: 'node.a' });
    const heard: unknown[] = [];
    const late = new DeferredBus();
    const subscriptions = [nodesSubject('runtime-handlers'), nodeDownSubject('node.a')].map((subject) =>
      late.subscribe(subject, (message) => heard.push(message)),
    );
    late.attach(hearer);
    await settled(speaker, hearer);
    speaker.publish(nodesSubject('runtime-handlers'), 'for all');
    speaker.publish(nodeDownSubject('node.a'), 'for this node');
    await settled(speaker, hearer);
    t.deepEqual(heard, ['for this node']);
    t.deepEqual(
      subscriptions.map((one) => one.isRefused?.()),
      [true, false],
    );
    t.deepEqual(lines, [
      'NATS refused the subscription to prod.nodes.runtime-handlers: Permissions Violation for Subscription to "prod.nodes.runtime-handlers": ' +
        "this node's NATS permissions lack the subject, so hosts send it these changes individually; run troupe permissions again",
    ]);
  },
);

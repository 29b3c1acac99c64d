/** The holder and the standby server, as real processes on a loopback port. */
import { Resolver } from 'node:dns/promises';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import { addressFile } from '../../../node-agent/dns/dns-files.js';
import { DnsServer, type Reply } from '../../../node-agent/dns/dns-server.js';
import { writeAnswer } from '../../../node-agent/dns/message-writer.js';
import { type DnsQuery, readQuery } from '../../../node-agent/dns/query.js';
import { callHolder } from '../../../node-agent/dns/standby/call-holder.js';
import { DnsStandby } from '../../../node-agent/dns/standby/dns-standby.js';
import { framed, messagesIn } from '../../../node-agent/dns/tcp-frames.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { deadlineFor, waitFor } from '../../harness/deadlines.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';
import { newDataDirectory } from '../../harness/cluster/troupe-process.js';
import { aQuery } from '../../harness/fixtures/a-query.js';

const check = process.platform === 'linux' ? test.serial : test.serial.skip;
const [LOOPBACK, STRANGER, DB, DB_ADDRESS] = ['127.0.0.1', '127.0.0.2', 'db.shop.svc.cluster.local', '10.0.0.1'];

const answering =
  (address: string): Reply =>
  async (message) => {
    const query = readQuery(message) as DnsQuery;
    return writeAnswer(query, { code: 0, answers: [{ name: query.name, type: 'A', address }] }, 0);
  };

function aFeed(initial: Record<string, unknown> = {}) {
  const items = new Map(Object.entries(initial)) as Map<string, never>;
  const listeners: ((keys: readonly string[]) => void)[] = [];
  return {
    items,
    onChange: (listener: (keys: readonly string[]) => void) => (listeners.push(listener), () => {}),
    rename(from: string, to: string) {
      items.set(to, items.get(from)!).delete(from);
      for (const listener of listeners) listener([from, to]);
    },
  };
}

async function aNode(t: ExecutionContext, reply = answering(DB_ADDRESS)) {
  const dataDirectory = newDataDirectory();
  writeFileSync(addressFile(dataDirectory), LOOPBACK);
  const outside = await DnsServer.start(LOOPBACK, 0, answering('192.0.2.1'));
  const first = await DnsServer.start(LOOPBACK, 0, reply);
  t.teardown(async () => {
    await Promise.all([callHolder(dataDirectory, 'stop'), outside.stop()]);
    rmSync(dataDirectory, { recursive: true, force: true });
  });
  const service = { clusterIPs: [DB_ADDRESS], ports: [] };
  const feeds = {
    services: aFeed({ 'shop/db': service, 'shop/old': service, 'shop/pods': { clusterIPs: [], ports: [] } }),
    ends: aFeed({
      'shop/pods-1': { service: 'shop/pods', ports: [], ends: [{ addresses: ['10.1.0.1'], ready: true }] },
    }),
    namespaces: aFeed(),
    aliases: aFeed({ 'shop/db': [{ name: 'my_db' }] }),
    networks: aFeed(),
  };
  /** Returns the function that stops the agent. */
  const hold = async (server = first, hasPods = () => true) => {
    const standby = new DnsStandby({
      clock: new ManualClock(),
      logger: silentLogger,
      dataDirectory,
      address: LOOPBACK,
      ownsAddress: false,
      descriptors: server.descriptors,
      feeds,
      hasPods,
      settings: () => ({
        zone: { domain: 'cluster.local', addresses: [] },
        serviceAddress: LOOPBACK,
        servers: [{ address: LOOPBACK, port: outside.port }],
        stubs: [],
        clients: { [LOOPBACK]: { namespace: 'shop' }, [STRANGER]: { namespace: 'other' } },
        ingress: { address: '10.2.0.1', hosts: [{ name: '*.localhost' }] },
        areRecordsMissing: false,
        routesServices: true,
      }),
    });
    await standby.start();
    return async () => {
      const isServing = await standby.handOver();
      await server.drain();
      return isServing;
    };
  };
  const ask = (name: string, from = LOOPBACK) => {
    const client = new Resolver({ timeout: deadlineFor(), tries: 1 });
    client.setServers([`${LOOPBACK}:${first.port}`]);
    client.setLocalAddress(from);
    return client.resolve4(name).then(String, ({ code }: NodeJS.ErrnoException) => code);
  };
  const askOverTcp = async (name: string) => {
    const socket = connect(first.port, LOOPBACK);
    socket.write(framed(aQuery(name, 'A')));
    for await (const answer of messagesIn(socket)) return answer.subarray(-4).join('.');
    return 'closed';
  };
  const isPortFree = () =>
    !readFileSync('/proc/net/udp', 'utf8').includes(`: 0100007F:${first.port.toString(16).toUpperCase()} `);
  return { dataDirectory, first, feeds, hold, ask, askOverTcp, isPortFree };
}

check('the standby server answers every kind of name from the latest records', async (t) => {
  const { feeds, hold, ask, askOverTcp } = await aNode(t);
  const stop = await hold();
  feeds.services.rename('shop/old', 'shop/new');
  t.true(await stop());
  const names = ['new', 'old', 'pods', 'my_db'].map((name) => `${name}.shop.svc.cluster.local`);
  t.deepEqual(await Promise.all(names.map((name) => ask(name))), [DB_ADDRESS, 'ENOTFOUND', '10.1.0.1', DB_ADDRESS]);
  t.is(await ask(names[3]!, STRANGER), 'ENOTFOUND');
  t.is(await ask('www.example.com'), '192.0.2.1');
  t.is(await ask('shop.localhost'), '10.2.0.1');
  t.is(await askOverTcp(DB), DB_ADDRESS);
});

check('no query is lost while the sockets pass to the standby server and back', async (t) => {
  const { dataDirectory, hold, ask, askOverTcp } = await aNode(t);
  const [results, done] = [new Set<string | undefined>(), new AbortController()];
  const clients = [ask, askOverTcp].map(async (query) => {
    while (!done.signal.aborted) results.add(await query(DB));
  });
  await (await hold())();
  for (let restart = 0; restart < 3; restart++) {
    const server = new DnsServer(answering(DB_ADDRESS));
    t.is(await callHolder(dataDirectory, 'sockets', server), LOOPBACK);
    const stop = await hold(server);
    await callHolder(dataDirectory, 'retire');
    t.true(await stop());
  }
  done.abort();
  await Promise.all(clients);
  t.deepEqual([...results], [DB_ADDRESS]);
});

check('a draining server completes the query that it has read', async (t) => {
  const { first, ask } = await aNode(t, async (...query) => {
    await Promise.race([first.drain(), new Promise((resolve) => setTimeout(resolve, 100))]);
    return answering(DB_ADDRESS)(...query);
  });
  t.is(await ask(DB), DB_ADDRESS);
});

check('the holder exits on request, without its data directory, and without pods', async (t) => {
  const [stopped, deleted, empty] = [await aNode(t), await aNode(t), await aNode(t)];
  for (const { hold } of [stopped, deleted]) await (await hold())();
  await callHolder(stopped.dataDirectory, 'stop');
  t.true(stopped.isPortFree());
  rmSync(deleted.dataDirectory, { recursive: true });
  await waitFor(deleted.isPortFree);
  let hasPods = true;
  const stop = await empty.hold(empty.first, () => hasPods);
  hasPods = false;
  t.false(await stop());
  t.true(empty.isPortFree());
});

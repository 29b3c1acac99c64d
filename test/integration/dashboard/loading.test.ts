/** A proxy fails requests as a network change does. Playwright's own interception would turn off the browser's cache. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';

const on = await onDashboard({ nodes: 1 });

on('the page, its styles and its screens load although each file fails twice', async (t, cluster) => {
  const link = new URL(await cluster.link());
  const port = Number(link.port);
  const attempts = new Map<string, number>();
  const proxy = createServer((browser) => {
    const server = connect(port, '127.0.0.1');
    server.on('error', () => browser.destroy()).pipe(browser);
    browser.on('error', () => server.destroy()).on('close', () => server.destroy());
    browser.on('data', (chunk) => {
      const asset = /^GET \/assets\/(\S+)/.exec(chunk.toString())?.[1];
      if (asset) attempts.set(asset, (attempts.get(asset) ?? 0) + 1);
      if (asset && attempts.get(asset)! <= 2) browser.end('HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n');
      else server.write(chunk);
    });
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const tab = await cluster.newTab();
  t.teardown(() => tab.close().then(() => void proxy.close()));
  link.port = String((proxy.address() as AddressInfo).port);
  await tab.logIn(link.href);
  await tab.page.getByText('Nothing runs here yet').waitFor();
  t.is(await tab.evaluate("getComputedStyle(document.querySelector('.stats')).display"), 'grid');
  await tab.go('/?create=configmaps');
  await tab.page.getByText('kind: ConfigMap').waitFor();
  t.true([...attempts.keys()].some((name) => name.startsWith('editor-')));
});

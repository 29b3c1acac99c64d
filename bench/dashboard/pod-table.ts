/** Operates the dashboard's pod table in Chromium. Times are taken in the page, until the frame that shows the result. */
import type { Browser } from 'playwright-core';
import { DashboardTab } from '../../test/harness/cluster/dashboard-tab.js';
import { memoryOf } from '../harness/process-facts.js';

const STEP_MS_MAX = 120_000;
const GRID = "document.querySelector('[role=grid]')";
const HAS_ROWS = `${GRID}?.getAttribute('aria-busy') === 'false' && !document.querySelector('.virtual-placeholder')`;

export class PodTable {
  /** The payload of all WebSocket messages so far. */
  receivedBytes = 0;

  private constructor(
    private readonly browser: Browser,
    private readonly tab: DashboardTab,
  ) {
    tab.page.on('websocket', (socket) =>
      socket.on('framereceived', ({ payload }) => (this.receivedBytes += Buffer.byteLength(payload))),
    );
  }

  /** Logs in on a page that reads no pods, so that the server has no rows yet. */
  static async logIn(browser: Browser, link: string): Promise<PodTable> {
    const table = new PodTable(browser, await DashboardTab.open(browser));
    const url = new URL(link);
    url.pathname = '/resources/namespaces';
    await table.tab.logIn(url.href);
    await table.#time('', HAS_ROWS);
    return table;
  }

  get errors(): readonly string[] {
    return this.tab.errors;
  }

  open(): Promise<number> {
    const action = `document.querySelector('nav[aria-label=Kinds] a[href$="/pods"]').click()`;
    return this.#time(action, `${GRID}?.getAttribute('aria-label') === 'Pods' && ${HAS_ROWS}`);
  }

  waitForCounts(): Promise<number> {
    return this.#time('', "document.querySelector('.resources-chips button')");
  }

  sortBy(column: string): Promise<number> {
    const header = `[...document.querySelectorAll('[role=columnheader]')].find((cell) => cell.textContent === '${column}')`;
    return this.#time(
      `${header}.querySelector('button').click()`,
      `${header}.hasAttribute('aria-sort') && ${HAS_ROWS}`,
    );
  }

  showWideColumns(): Promise<number> {
    return this.#time("document.querySelector('.toolbar input[type=checkbox]').click()", HAS_ROWS);
  }

  filter(text: string): Promise<number> {
    const action = `const input = document.querySelector('main input[type=search]');
      Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, 'value').set.call(input, '${text}');
      input.dispatchEvent(new Event('input', { bubbles: true }))`;
    return this.#time(
      action,
      `(new URLSearchParams(location.search).get('filter') ?? '') === '${text}' && ${HAS_ROWS}`,
    );
  }

  /** `share` is 0 for the first row and 1 for the last. */
  async scrollTo(share: number): Promise<number> {
    const index = Math.round(((await this.total()) - 1) * share);
    const action = `${GRID}.scrollTop = ${index} * 32`;
    return this.#time(action, `document.querySelector('[aria-rowindex="${index + 2}"]') && ${HAS_ROWS}`);
  }

  total(): Promise<number> {
    return this.tab.evaluate(`${GRID}.getAttribute('aria-rowcount') - 1`);
  }

  async memory(): Promise<{ rendererMb: number; heapMb: number }> {
    const { processInfo } = await (await this.browser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo');
    const renderers = processInfo.filter(({ type }) => type === 'renderer').map(({ id }) => memoryOf(id).pssMb);
    const { usedSize } = await (await this.tab.page.context().newCDPSession(this.tab.page)).send(
      'Runtime.getHeapUsage',
    );
    return { rendererMb: Math.max(...renderers), heapMb: usedSize / 1e6 };
  }

  #time(action: string, condition: string): Promise<number> {
    return this.tab.evaluate(`(async () => {
      const startMs = performance.now();
      ${action};
      do {
        await new Promise(requestAnimationFrame);
        if (performance.now() - startMs > ${STEP_MS_MAX}) throw new Error('timed out at: ' + document.body.innerText.slice(0, 500));
      } while (!(${condition}));
      return performance.now() - startMs;
    })()`);
  }
}

/** A browser tab with the dashboard, in a profile of its own. It records everything that a page must never do. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { deadlineFor } from '../deadlines.js';

export type Theme = 'light' | 'dark';
export const screenSizes = { laptop: { width: 1366, height: 820 }, phone: { width: 390, height: 800 } } as const;

/** Chromium logs every failed request, but refusals and outages are part of normal operation. */
const FAILED_REQUEST = /^Failed to load resource|^WebSocket connection to .* failed/;
const LOOPBACK = /^(data:|blob:|(http|ws)s?:\/\/(127\.0\.0\.1|localhost)[:/])/;
const REPORT_VIOLATIONS = `addEventListener('securitypolicyviolation', (event) =>
  console.error('CSP violation: ' + event.violatedDirective + ' ' + event.blockedURI + ' ' + event.sample))`;
const RUN_AXE = `axe.run(document, { resultTypes: ['violations'] }).then(({ violations }) => violations.flatMap(({ id, nodes }) =>
  nodes.slice(0, 5).map(({ target, failureSummary }) => id + ' at ' + target.join(' ') + ': ' + failureSummary)))`;
/** Colors are wrong during a transition. */
const FINISH_TRANSITIONS = `new Promise(requestAnimationFrame).then(() => document.getAnimations().forEach((animation) =>
  animation.effect.getComputedTiming().endTime === Infinity || animation.finish()))`;
/** A directory for screenshots of each page that axe-core checks. */
const SCREENSHOTS = process.env['TROUPE_TEST_SCREENSHOTS'];
const TAB_STOPS_MAX = 200;

/** Chromium requests a document again after a network change, except under automation. The page must retry the rest. */
function navigate<T>(attempt: () => Promise<T>, retries = 5): Promise<T> {
  return attempt().catch((error: Error) => {
    if (retries === 0 || !/ERR_NETWORK_CHANGED|chrome-error:/.test(error.message)) throw error;
    return navigate(attempt, retries - 1);
  });
}

export class DashboardTab {
  /** Console errors, uncaught exceptions, CSP violations, `alert` dialogs and requests beyond loopback. */
  readonly errors: string[] = [];

  private constructor(readonly page: Page) {
    page.on('console', (message) => {
      if (message.type() === 'error' && !FAILED_REQUEST.test(message.text())) this.errors.push(message.text());
    });
    page.on('pageerror', (error) => this.errors.push(error.stack ?? error.message));
    page.on('request', (request) => {
      if (!LOOPBACK.test(request.url())) this.errors.push(`request to ${request.url()}`);
    });
    const [goto, reload] = [page.goto.bind(page), page.reload.bind(page)];
    page.goto = (...args) => navigate(() => goto(...args));
    page.reload = (...args) => navigate(() => reload(...args));
    page.on('dialog', (dialog) => {
      if (dialog.type() !== 'beforeunload') this.errors.push(`${dialog.type()} dialog: ${dialog.message()}`);
      dialog.accept().catch(() => undefined);
    });
  }

  /** Opens an empty tab that is not logged in. */
  static async open(browser: Browser, more?: BrowserContextOptions): Promise<DashboardTab> {
    const options = { viewport: screenSizes.laptop, locale: 'en-US', timezoneId: 'UTC' };
    const context = await browser.newContext({ ...options, ...more, colorScheme: 'light', reducedMotion: 'reduce' });
    context.setDefaultTimeout(deadlineFor(10_000));
    await context.addInitScript(REPORT_VIOLATIONS);
    return new DashboardTab(await context.newPage());
  }

  /** Follows a login link, and waits for the application. */
  async logIn(link: string): Promise<this> {
    await this.page.goto(link);
    await this.page
      .getByRole('navigation')
      .first()
      .waitFor({ state: 'attached' })
      .catch((error: Error) => {
        throw new Error(`login failed: ${error.message}\n${this.errors.join('\n')}`);
      });
    return this;
  }

  /** Goes to a route such as `/applications` as the browser's history does, without loading the page again. */
  async go(route: string): Promise<void> {
    await this.evaluate(
      `history.pushState(null, '', ${JSON.stringify(route)}); dispatchEvent(new PopStateEvent('popstate'))`,
    );
  }

  /** Presses Tab until the element has the focus, and then the key. Rejects if the keyboard cannot reach it. */
  async pressOn(target: Locator, key = 'Enter'): Promise<void> {
    await target.waitFor();
    const focused = target.and(this.page.locator(':focus'));
    for (let stops = 0; (await focused.count()) === 0; stops++) {
      if (stops === TAB_STOPS_MAX) throw new Error(`the Tab key does not reach ${target.toString()}`);
      await this.page.keyboard.press('Tab');
    }
    // Unlike a click, a key does not wait while permissions are being checked. A test may also press a disabled button.
    const disabled = target.and(this.page.locator('[aria-disabled=true]'));
    await disabled.waitFor({ state: 'detached', timeout: deadlineFor(1_500) }).catch(() => undefined);
    await this.page.keyboard.press(key);
  }

  async setTheme(colorScheme: Theme): Promise<void> {
    await this.page.emulateMedia({ colorScheme });
    await this.evaluate(FINISH_TRANSITIONS);
  }

  /** Runs axe-core on the page in both themes, and returns one line per violation. */
  async accessibilityViolations(): Promise<string[]> {
    if (!(await this.evaluate<boolean>("'axe' in window")))
      await this.evaluate(`${readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')};0`);
    const violations: string[] = [];
    for (const theme of ['dark', 'light'] as const) {
      await this.setTheme(theme);
      if (SCREENSHOTS) await this.#takeScreenshots(`${SCREENSHOTS}/${Date.now()}-${theme}`);
      // Only colors depend on the theme.
      const run =
        theme === 'light'
          ? RUN_AXE
          : RUN_AXE.replace('{ resultTypes', "{ runOnly: ['color-contrast', 'link-in-text-block'], resultTypes");
      violations.push(...(await this.evaluate<string[]>(run)).map((line) => `${theme}: ${line}`));
    }
    return violations;
  }

  async #takeScreenshots(prefix: string): Promise<void> {
    const before = this.page.viewportSize()!;
    for (const [name, size] of Object.entries(screenSizes)) {
      await this.page.setViewportSize(size);
      await this.page.screenshot({ path: `${prefix}-${name}.png` });
    }
    await this.page.setViewportSize(before);
  }

  /** Evaluates an expression through the debugger, to which the page's CSP does not apply. Awaits a promise. */
  async evaluate<T>(expression: string): Promise<T> {
    const session = await this.page.context().newCDPSession(this.page);
    const parameters = { expression, awaitPromise: true, returnByValue: true };
    const { result, exceptionDetails } = await session.send('Runtime.evaluate', parameters);
    await session.detach();
    if (exceptionDetails) throw new Error(exceptionDetails.exception?.description ?? exceptionDetails.text);
    return result.value as T;
  }

  close(): Promise<void> {
    return this.page.context().close();
  }
}

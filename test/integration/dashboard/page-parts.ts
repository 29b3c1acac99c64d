/** Finds and operates the parts of the page that several test files use. */
import type { Locator, Page, Request } from 'playwright-core';
import type { DashboardTab } from '../../harness/cluster/dashboard-tab.js';

/** Matches only while the button is enabled. */
export const button = (within: Pick<Locator, 'getByRole'>, name: string): Locator =>
  within.getByRole('button', { name, exact: true, disabled: false });
export const details = ({ page }: DashboardTab): Locator => page.getByRole('complementary', { name: 'Details' });
export const yaml = ({ page }: DashboardTab): Locator => page.getByRole('textbox', { name: 'YAML' });

export async function replaceText(tab: DashboardTab, change: (text: string) => string): Promise<void> {
  await yaml(tab).and(tab.page.locator(':focus')).waitFor();
  const text = (await yaml(tab).locator('.cm-line').allTextContents()).join('\n');
  await tab.page.keyboard.press('Control+a');
  await tab.page.keyboard.insertText(change(text));
}

/** Presses the key for the editor's next step. */
export async function advance({ page }: DashboardTab, step: string): Promise<void> {
  await button(page, step).waitFor();
  await page.keyboard.press('Control+Enter');
}

/** The server carries out the next `count` writes with this method, but the page gets a network error for each. */
export async function loseResponses(page: Page, method: string, count = 1): Promise<void> {
  let remaining = count;
  const isWrite = (request: Request): boolean => request.method() === method && !/dryRun|reviews/.test(request.url());
  await page.route(/\/apis?\//, async (route) => {
    if (!isWrite(route.request()) || remaining-- <= 0) return route.fallback();
    await route.fetch();
    await route.abort('connectionreset');
  });
}

// Drives the console in one tab of headless Chromium.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { chromium } from 'playwright-core';
import { eventually } from './stack.js';

export const launchBrowser = () =>
  chromium.launch({ executablePath: process.env.CHROMIUM, args: ['--disable-gpu', '--disable-quic'] });

/**
 * `violations` collects script errors, CSP violations and requests to other origins, which are blocked.
 * @param {import('playwright-core').Browser} browser @param {{http: string}} server
 * @param {string} [issuer] an origin that the console may contact
 */
export async function openTab(browser, server, issuer) {
  const page = await browser.newPage({ permissions: ['clipboard-read', 'clipboard-write'] });
  /** @type {string[]} */
  const violations = [];
  page.on('pageerror', (error) => violations.push(error.message));
  page.on('console', (line) => /Content Security/.test(line.text()) && violations.push(line.text()));
  await page.route(
    (url) => url.origin !== server.http && url.origin !== issuer,
    (route) => {
      // The issuer's login page links to web fonts.
      if (!issuer || !page.url().startsWith(issuer)) violations.push(route.request().url());
      return route.abort();
    },
  );

  /** @param {Record<string, string | number>} params */
  const open = (params) =>
    page.goto(`${server.http}/#${new URLSearchParams(Object.entries(params).map((entry) => entry.map(String)))}`);
  /** @param {string} name */
  const click = (name) => page.getByRole('button', { name, exact: true }).click();
  /** @param {string | RegExp} text */
  const sees = (text) => page.locator('main').getByText(text).first().waitFor();
  /** @param {number} column @param {unknown[]} values */
  const hasColumn = (column, values) =>
    eventually(async () =>
      assert.deepEqual(await page.locator(`td:nth-child(${column})`).allInnerTexts(), values.map(String)),
    );
  /** @param {number} column @param {unknown[]} values */
  const hasRecords = (column, values) =>
    eventually(async () => {
      const cells = await page.locator(`.record summary > :nth-child(${column})`).allInnerTexts();
      assert.deepEqual(
        cells.map((cell) => cell.trim()),
        values.map(String),
      );
    });
  /** @param {string} label @param {string} text */
  async function enter(label, text) {
    await page.getByLabel(label, { exact: true }).fill(text);
    await page.keyboard.press('Enter');
  }
  /** @param {string} token */
  async function signIn(token) {
    await page.getByTitle('Account').click();
    await enter('Token', token);
  }
  /** @param {string} name */
  async function copied(name) {
    await click(name);
    return page.evaluate(() => navigator.clipboard.readText());
  }
  /** @param {string} name */
  async function downloaded(name) {
    const [file] = await Promise.all([page.waitForEvent('download'), click(name)]);
    return readFileSync(await file.path(), 'utf8');
  }
  async function apply() {
    await click('Apply…');
    await click('Apply reset');
  }
  /** @param {string} name */
  const isDisabled = (name) => page.getByRole('button', { name, exact: true }).isDisabled();
  return {
    page,
    violations,
    open,
    click,
    sees,
    hasColumn,
    hasRecords,
    enter,
    signIn,
    copied,
    downloaded,
    apply,
    isDisabled,
  };
}

// Runs all suites against one broker. Start it with .ci/check-console.
import { test } from 'node:test';
import { apiTests, tlsTests } from './api-tests.js';
import { browserTests } from './browser-tests.js';
import { chartTests } from './chart-tests.js';
import { lagTests } from './lag-tests.js';
import { searchTests } from './search-tests.js';
import { signInTests } from './sign-in-tests.js';
import { Stack } from './stack.js';
import { launchBrowser } from './tab.js';

test('console', { timeout: 900_000 }, async (t) => {
  const stack = new Stack();
  t.after(() => stack.stop());
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const [issuer, secure] = await Promise.all([stack.startIssuer(), stack.mutualTlsServer(), stack.startBroker()]);
  const [plain, live, team] = await Promise.all([stack.plainServer(), stack.liveServer(), stack.teamServer(issuer)]);
  await t.test('HTTP API', (t) => apiTests(t, plain));
  await t.test('mutual TLS', (t) => tlsTests(t, secure));
  await t.test('sign-in', (t) => signInTests(t, team, browser, issuer));
  await t.test('browser', (t) => browserTests(t, plain, browser));
  await t.test('search', (t) => searchTests(t, plain, browser));
  await t.test('lag', (t) => lagTests(t, live, browser, stack));
  // Last, because it stops the broker.
  await t.test('charts', (t) => chartTests(t, live, browser, stack));
});

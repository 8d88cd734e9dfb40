// Runs all suites against one set of servers. Start it with .ci/check-console.
import { test } from 'node:test';
import { apiTests, tlsTests } from './api-tests.js';
import { browserTests, launchBrowser } from './browser-tests.js';
import { Stack } from './stack.js';

test('console', { timeout: 600_000 }, async (t) => {
  const stack = new Stack();
  t.after(() => stack.stop());
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const [plain, secure] = await Promise.all([stack.plainServer(), stack.mutualTlsServer()]);
  await t.test('HTTP API', (t) => apiTests(t, plain));
  await t.test('mutual TLS', (t) => tlsTests(t, secure));
  await t.test('browser', (t) => browserTests(t, plain, browser));
});

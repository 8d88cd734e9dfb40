// The status and members of groups in a real broker.
import assert from 'node:assert/strict';
import { grpcClients, produce, timesUntil } from './clients.js';
import { eventually } from './stack.js';
import { openTab } from './tab.js';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/**
 * @param {import('node:test').TestContext} t @param {import('./stack.js').Server} server
 * @param {import('playwright-core').Browser} browser @param {import('./stack.js').Stack} stack
 */
export async function lagTests(t, server, browser, stack) {
  const grpc = grpcClients(server.grpc);
  const { page, open, click, sees, signIn, isDisabled, violations } = await openTab(browser, server);
  const id = Date.now();
  /** @param {string} name @param {number[]} times @param {Record<string, string>} [config] */
  async function createTopic(name, times, config) {
    const topic = `live-${name}-${id}`;
    await grpc.log.createTopic({ source: 'live', topic, config });
    await produce(grpc, topic, 0, times);
    return topic;
  }
  /** @param {string} name @param {string} topic @param {number} offset */
  async function commit(name, topic, offset) {
    const entries = [{ topic, nextOffset: BigInt(offset) }];
    assert.ifError(
      (await grpc.groups.commitOffset({ source: 'live', group: `${name}-${id}`, entries })).results[0].error,
    );
  }
  /** Returns the status badge of a group in the list, as its text and tone. @param {string} name */
  async function listedStatus(name) {
    await open({ view: 'groups', q: `${name}-${id}` });
    await click('Refresh');
    // The count appears once every source has responded. Until then, a row's element can pass to another source.
    await sees(/^(≥ )?\d+ groups?$/);
    const row = page.getByRole('row').filter({ has: page.getByRole('cell', { name: 'live', exact: true }) });
    return row.locator('td:nth-child(2) .badge').evaluate((badge) => `${badge.textContent}: ${badge.classList[1]}`);
  }
  const stat = async (/** @type {string} */ name) =>
    (await page.locator('.stats div', { hasText: name }).locator('dd').innerText()).trim();
  const backlog = await createTopic('backlog', timesUntil(2000, MINUTE, id - 3 * HOUR), {
    'retention.ms': `${100 * HOUR}`,
  });
  await open({});
  await signIn('admin');

  // A stall takes a minute, so this group starts first. Its commits show the server its usual interval.
  const blocked = await createTopic('blocked', timesUntil(2000, 1000, id - HOUR));
  let position = 0;
  await eventually(async () => {
    position += 10;
    await commit('stuck', blocked, position);
    assert.equal(await listedStatus('stuck'), 'Catching up: warn');
  }, 120_000);
  await stack.startConsumer(`stuck-${id}`, blocked);

  await t.test('a group seconds behind is healthy, and one without commits is stopped', async () => {
    await commit('stopped', backlog, 0);
    await commit('nightly', backlog, 0);
    const fresh = await createTopic('fresh', [id]);
    let offset = 1;
    await eventually(async () => {
      await commit('prompt', fresh, offset++);
      await produce(grpc, fresh, 0, [Date.now()]);
      assert.equal(await listedStatus('prompt'), 'Healthy: good');
    }, 120_000);
    await eventually(async () => assert.equal(await listedStatus('stopped'), 'Stopped: warn'));
    assert.match(await listedStatus('nightly'), /^Measuring:/);
    await sees('Allowed delay: 1h 30m');
  });

  await t.test('a group that loses ground, or is close to retention, is marked', async () => {
    const growing = await createTopic('growing', timesUntil(2000, 10, id - 3 * HOUR));
    let offset = 0;
    await eventually(async () => {
      await commit('slow', growing, offset++);
      await produce(grpc, growing, 0, Array(200).fill(id));
      assert.equal(await listedStatus('slow'), 'Falling behind: warn');
    }, 120_000);
    await commit('late', await createTopic('expiring', [id - 9.5 * HOUR], { 'retention.ms': `${10 * HOUR}` }), 0);
    await eventually(async () => assert.equal(await listedStatus('late'), 'Data at risk: bad'), 120_000);
  });

  await t.test("a group's page shows its status, time to catch up, retention margin and recent lag", async () => {
    let offset = 0;
    await open({ view: 'group', source: 'live', group: `recovering-${id}` });
    await eventually(async () => {
      offset += 2;
      await commit('recovering', backlog, offset);
      await click('Refresh');
      assert.equal(await stat('Status'), 'Catching up');
      assert.match(await stat('Time to catch up'), /^\d+[smhd]/);
      assert.match(await stat('Retention margin'), /^[23]d/);
    }, 120_000);
    await page.getByRole('img', { name: 'Recent time lag' }).locator('canvas').waitFor();
  });

  await t.test('a group whose topics the source excludes is not reported as failed', async () => {
    await open({ view: 'group', source: 'live', group: 'billing' });
    await sees("topic 'orders' is not followed");
    assert.deepEqual([await stat('Status'), await stat('Offset lag')], ['Not followed', '–']);
  });

  await t.test('a consumer that has never committed is listed with its backlog, and blocks a reset', async () => {
    const group = `silent-${id}`;
    await stack.startConsumer(group, backlog);
    assert.equal(await listedStatus('silent'), 'No commit: warn');
    await open({ view: 'group', source: 'live', group });
    await sees('Stable · 1 member');
    await sees('1 assigned partition without a commit: up to 2,000 offsets unread');
    assert.match(await page.locator('td').last().innerText(), /^worker-1\n\/?127\.0\.0\.1$/);
    assert.equal(await stat('Offset lag'), '–');
    await open({ view: 'reset', source: 'live', group, topic: backlog, target: 'latest' });
    await sees("Stop the group's 1 member");
    assert.ok(await isDisabled('Apply…'));
  });

  await t.test('a consumer that stops committing is stuck, and its page fits a laptop screen', async () => {
    await eventually(async () => assert.equal(await listedStatus('stuck'), 'Stuck: bad'), 180_000);
    await page.setViewportSize({ width: 1366, height: 768 });
    await open({ view: 'group', source: 'live', group: `stuck-${id}` });
    await sees('worker-1');
    await sees(`Stuck at offset ${position} in partition 0`);
    const consumer = await page.locator('td').last().boundingBox();
    assert.ok(consumer && consumer.x + consumer.width <= 1366, `the consumer is at ${JSON.stringify(consumer)}`);
    await page.getByRole('link', { name: 'Show record' }).click();
    assert.equal(await page.locator('.record[open] summary > :nth-child(3)').innerText(), String(position));
  });

  await t.test('there was no script error, CSP violation or external request', () => assert.deepEqual(violations, []));
  await page.close();
}

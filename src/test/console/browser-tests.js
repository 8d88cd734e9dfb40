// Uses the console in headless Chromium, and compares what it shows with gRPC and the CLI.
import assert from 'node:assert/strict';
import { at, grpcClients, START } from './clients.js';
import { eventually, FIXTURES, shell } from './stack.js';
import { openTab } from './tab.js';

const ORDERS = { view: 'topic', source: 'prod', topic: 'orders' };
const MARKUP = `-<img src=x onerror="alert(1)"> it's $(echo no) #&=`;

/**
 * @param {import('node:test').TestContext} t @param {import('./stack.js').Server} server
 * @param {import('playwright-core').Browser} browser
 */
export async function browserTests(t, server, browser) {
  const grpc = grpcClients(server.grpc);
  const {
    page,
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
    violations,
  } = await openTab(browser, server);
  const selection = () => ['from', 'to'].map((name) => Number(new URLSearchParams(page.url()).get(name)));
  /** @param {string} group @param {bigint} nextOffset */
  async function commit(group, nextOffset) {
    const entries = [0, 1, 2, 3].map((partition) => ({ topic: 'orders', partition, nextOffset, allowRewind: true }));
    await eventually(async () =>
      assert.ifError((await grpc.groups.commitOffset({ source: 'prod', group, entries })).results[0].error),
    );
  }
  async function billingOffsets() {
    const { results } = await grpc.groups.fetchOffset({ source: 'prod', queries: [{ group: 'billing' }] });
    return results[0].offsets.map((row) => Number(row.committed?.nextOffset));
  }

  await t.test('the policy denies topics, records and resets', async () => {
    await open({});
    await sees('Token required');
    await signIn('viewer');
    await hasColumn(1, ['orders']);
    await open({ ...ORDERS, from: START, to: START + 1000, tab: 'records' });
    await sees('Access denied');
    await page
      .locator('.reason', { hasText: "'token:viewer' has no 'read-records' permission on topic 'orders'" })
      .waitFor();
    assert.ok(await isDisabled('Download'));
    await open({ view: 'group', source: 'prod', group: 'billing' });
    await sees("'token:viewer' has no 'reset' permission on group 'billing'");
    assert.ok(await isDisabled('Reset offsets'));
    await open({ view: 'reset', source: 'prod', group: 'billing', at: START });
    await sees('Resume from');
    await sees('Access denied');
  });
  await signIn('admin');

  await t.test('a dragged window equals gRPC and survives a reload', async () => {
    await open({ ...ORDERS, start: START, end: START + 600_000 });
    await sees('2,400 records');
    const chart = page.getByRole('application');
    const width = (await chart.boundingBox())?.width ?? 0;
    await chart.dragTo(chart, {
      sourcePosition: { x: width * 0.254, y: 50 },
      targetPosition: { x: width * 0.496, y: 50 },
    });
    await sees('Records in window');
    const [from, to] = selection();
    assert.deepEqual([from - START, to - START], [150_000, 300_000]);
    await page.reload();
    const { results } = await grpc.resolver.resolveWindow({
      source: 'prod',
      queries: [{ topic: 'orders', from: at(from), to: at(to) }],
    });
    const { answers } = results[0];
    await hasColumn(
      2,
      answers.map((row) => row.range?.startOffset),
    );
    await hasColumn(
      3,
      answers.map((row) => row.range?.endOffset),
    );
    await hasColumn(
      4,
      answers.map((row) => row.recordCount),
    );
    assert.equal((await downloaded('Download')).trim().split('\n').length, 600);
  });

  await t.test('the keyboard and pasted times select windows', async () => {
    for (const key of ['Home', 'ArrowRight', 'Shift+ArrowRight', 'Enter'])
      await page.getByRole('application').press(key);
    await hasColumn(3, [15, 15, 15, 15]);
    await page.getByLabel('Time zone').selectOption('Asia/Shanghai');
    await enter('From', '2024-03-09 10:01:00 to 09/Mar/2024:02:02:00 +0000');
    await hasColumn(6, Array(4).fill('2024-03-09 10:01:00.000'));
    await enter('From', '2024-03-09 10:01:30');
    await hasColumn(4, [30, 30, 30, 30]);
    await enter('From', '03/09/2024 10:00');
    await sees('ambiguous');
    await enter('From', `${START / 1000}`);
    await sees(`for seconds, write @${START / 1000}`);
    await enter('From', `@${START / 1000}`);
    await hasColumn(4, [120, 120, 120, 120]);
  });

  await t.test('offsets above 2^53 stay exact, and copies equal the CLI output', async () => {
    await open({ view: 'topic', source: 'old', topic: 'large', from: 1709964002000, to: 1709964004000 });
    await hasColumn(2, [9007199254740995n, 73314510714175490n]);
    const command = await copied('CLI command');
    assert.equal(await copied('Spark JSON'), (await shell(server, `${command} --format spark`)).trim());
    assert.deepEqual(
      (await downloaded('Download')).split('\n').sort(),
      (await shell(server, command.replace('window', 'export'))).split('\n').sort(),
    );
  });

  await t.test('a reset is applied and undone', async () => {
    await commit('billing', 300n);
    await open({ view: 'reset', source: 'prod', group: 'billing' });
    await enter('Resume from', '2024-03-09 02:01');
    await hasColumn(6, [240, 240, 240, 240]);
    assert.deepEqual(await billingOffsets(), [300, 300, 300, 300]);
    await apply();
    await sees('Reset applied to 4 partitions');
    assert.deepEqual(await billingOffsets(), [60, 60, 60, 60]);
    assert.match(await downloaded('Save previous offsets'), /^(orders,\d,300\n){4}$/);
    await page.reload();
    await page.getByRole('link', { name: 'Plan undo' }).click();
    await hasColumn(7, [240, 240, 240, 240]);
    await apply();
    await sees('Reset applied');
    assert.deepEqual(await billingOffsets(), [300, 300, 300, 300]);
  });

  /** @param {string} name */
  const follow = (name) => page.getByRole('link', { name }).click();
  /** @param {number} offset */
  async function resetTo(offset) {
    await open({ view: 'reset', source: 'prod', group: 'billing', at: START + offset * 1000 });
    await sees('Resume from');
    await hasColumn(4, Array(4).fill(offset));
    await apply();
  }

  await t.test('going back after an undo does not repeat the reset', async () => {
    await page.goBack();
    await sees('already undone');
    assert.equal(await page.getByRole('button', { name: 'Apply…' }).count(), 0);
  });

  await t.test('the first of two resets can be undone, with a warning that the group has moved', async () => {
    for (const offset of [10, 20]) {
      await resetTo(offset);
      await sees('Reset applied');
    }
    await follow('Reset 3 (applied)');
    await hasColumn(4, [10, 10, 10, 10]);
    await follow('Plan undo');
    await sees('has moved in 4 partitions');
    await apply();
    await sees('Reset applied');
    await sees('Reset 3 (undone)');
    assert.deepEqual(await billingOffsets(), [300, 300, 300, 300]);
  });

  await t.test('a reset whose response was lost can be undone after a reload', async () => {
    await page.route('**/ApplyReset', (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await resetTo(30);
    await sees('unreachable');
    assert.deepEqual(await billingOffsets(), [30, 30, 30, 30]);
    await page.reload();
    await follow('(unconfirmed)');
    await sees('did not confirm');
    await follow('Plan undo');
    await hasColumn(4, [300, 300, 300, 300]);
    assert.equal(await page.getByText('has moved').count(), 0);
    await apply();
    await sees('Reset applied');
    assert.deepEqual(await billingOffsets(), [300, 300, 300, 300]);
  });

  await t.test('the confirmation names the isolation level and what undo cannot revert', async () => {
    await open({ view: 'reset', source: 'prod', group: 'new', topic: 'orders', at: START });
    const planning = page.waitForRequest((request) => /READ_COMMITTED/.test(request.postData() ?? ''));
    await page.getByLabel('Isolation level').selectOption('Read committed');
    await planning;
    await sees('the reset may have no effect');
    await click('Apply…');
    assert.match(await page.getByRole('dialog').innerText(), /read committed.*Undo cannot remove/s);
    await click('Cancel');
  });

  await t.test('an empty period before the log start mentions retention', async () => {
    await open({ view: 'topic', source: 'old', topic: 'large', start: START, end: START + 1000 });
    await sees('Retention may have deleted records of this period in 2 partitions');
    await open({ ...ORDERS, start: START - 2000, end: START - 1000 });
    await sees('4 partitions');
    await sees('No records in this period');
    assert.equal(await page.getByText('Retention').count(), 0);
  });

  await t.test('a chart of 1,000 partitions is drawn', async () => {
    await page.route('**/GetHistogram', async (route) => {
      const json = await (await route.fetch()).json();
      const partitions = Array.from({ length: 1000 }, (_, partition) => ({
        ...json.partitions[0],
        partition,
        unindexedBuckets: 1,
      }));
      await route.fulfill({ json: { ...json, partitions, incompleteBuckets: 1, estimate: undefined } });
    });
    await open(ORDERS);
    await sees('The hatched period is not indexed');
    await page.getByRole('application').waitFor();
    await page.unroute('**/GetHistogram');
  });

  await t.test('fallbacks need consent, and an outdated plan changes nothing', async () => {
    await open({ view: 'reset', source: 'prod', group: 'billing', at: START + 3_600_000 });
    await sees('0 of 4');
    assert.ok(await page.getByRole('button', { name: 'Apply…' }).isDisabled());
    await page.getByRole('checkbox').check();
    await commit('billing', 301n);
    await apply();
    await page.getByRole('dialog').getByRole('alert').waitFor();
    assert.doesNotMatch(await page.getByRole('dialog').innerText(), /Retrying is safe/);
    await click('Plan again');
    await hasColumn(3, [301, 301, 301, 301]);
    assert.equal(await page.getByRole('link', { name: '(unconfirmed)' }).count(), 0);
  });

  await t.test('a reset from a topic needs a chosen group', async () => {
    await open({ ...ORDERS, from: START, to: START + 1000 });
    await page.getByLabel('Marked group').waitFor();
    assert.ok(await isDisabled('Reset to window'));
    await page.getByLabel('Marked group').selectOption('billing');
    await follow('Reset to window');
    await hasColumn(4, [0, 0, 0, 0]);
  });

  await t.test('a reset targets the earliest or latest offset, or skips one record', async () => {
    await open({ view: 'reset', source: 'prod', group: 'billing' });
    for (const [target, offset] of Object.entries({ earliest: 0, latest: 600 })) {
      await page.getByLabel('Target', { exact: true }).selectOption(target);
      await hasColumn(4, Array(4).fill(offset));
    }
    await page.getByLabel('Target', { exact: true }).selectOption('offset');
    await enter('Next offset to read', '7');
    await sees('Choose a topic, a partition and an offset');

    await open({ view: 'group', source: 'prod', group: 'billing' });
    await page.getByRole('link', { name: 'Skip…' }).nth(2).click();
    await hasColumn(4, [302]);
    const plan = JSON.parse(await shell(server, `${await copied('CLI command')} --format json`));
    assert.deepEqual(
      plan.partitions.map((/** @type {Record<string, unknown>} */ row) => [row.partition, String(row.plannedOffset)]),
      [[2, '302']],
    );
    await click('Apply…');
    assert.match(await page.getByRole('dialog').innerText(), /offset 302 in partition 2 of orders/);
    await click('Apply reset');
    await sees('Reset applied to 1 partition');
    assert.deepEqual(await billingOffsets(), [301, 301, 302, 301]);
  });

  await t.test('groups are ranked by time lag, and names stay text in pages and commands', async () => {
    await commit(MARKUP, 400n);
    await open({ view: 'groups' });
    await hasColumn(1, ['billing', MARKUP]);
    await page.getByRole('link', { name: MARKUP }).click();
    await hasColumn(6, [400, 400, 400, 400]);
    assert.equal(await page.locator('h1').innerText(), MARKUP);
    for (const group of [MARKUP, 'é\\\n\t']) {
      await open({ view: 'reset', source: 'prod', group, topic: 'orders', at: START });
      await hasColumn(3, Array(4).fill(group === MARKUP ? 400 : '–'));
      assert.equal(JSON.parse(await shell(server, `${await copied('CLI command')} --format json`)).group, group);
    }
  });

  await t.test('records stay text', async () => {
    const topic = { source: 'embedded', topic: `markup-${Date.now()}` };
    await grpc.log.createTopic(topic);
    const records = [{ value: Buffer.from(MARKUP) }, { value: Buffer.from([255]) }, {}];
    await grpc.log.append({ ...topic, entries: [{ ...topic, records }] });
    await open({ view: 'topic', ...topic, from: START, to: Date.now() + 1, tab: 'records' });
    await hasRecords(5, [MARKUP, 'base64 /w==', 'null']);
    await page.locator('.record summary').first().click();
    assert.equal(await page.locator('.record pre').nth(1).innerText(), MARKUP);
  });

  await t.test('the preview merges partitions by time and pages through them', async () => {
    await open({ ...ORDERS, from: START, to: START + 60_000, tab: 'records' });
    for (let first = 0; first < 240; first += 25) {
      if (first) await click('Next');
      const numbers = Array.from({ length: Math.min(25, 240 - first) }, (_, i) => first + i);
      await hasRecords(
        3,
        numbers.map((number) => number >> 2),
      );
      await hasRecords(
        2,
        numbers.map((number) => number % 4),
      );
    }
    assert.ok(await page.getByRole('button', { name: 'Next' }).isDisabled());
    await click('Previous');
    await sees('Records 201–225');
  });

  await t.test('records are decoded, expanded, filtered and downloaded as the CLI does it', async () => {
    const topic = { source: 'embedded', topic: 'decoded' };
    await grpc.log.createTopic(topic);
    const data = Object.fromEntries(FIXTURES.records.map((row) => [row.name, Buffer.from(row.data, 'base64')]));
    const records = [
      { key: data['avro-key'], value: data.avro, headers: [{ key: 'trace', value: Buffer.from('a=1') }] },
      { key: Buffer.from('fffffffffffffffe', 'hex'), value: data.protobuf },
      { value: Buffer.from([0, 0, 0, 3, 0, 9]) },
      ...Array(300).fill({ value: Buffer.from([1, 2]) }),
      { value: data['avro-containers'] },
    ];
    await grpc.log.append({ ...topic, entries: [{ ...topic, records }] });
    await open({ view: 'topic', ...topic, from: START, to: Date.now() + 1, tab: 'records' });
    await sees('undecodable');
    await page.locator('.record summary').first().click();
    assert.match(await page.locator('.record pre').nth(1).innerText(), /^{\n {2}"id": 9007199254740993,\n/);
    await sees('Header trace');
    assert.equal(await downloaded('Download'), await shell(server, await copied('CLI command')));

    await click('Filters');
    await enter('Value contains', '"PAID"');
    await hasRecords(3, [1, 303]);
    await sees('1 record could not be decoded');
    await downloaded('Download');
    await sees('The file may lack matches: 1 record could not be decoded');
    await page.getByLabel('Key type').selectOption('long');
    await enter('Key', '-2');
    await hasRecords(4, ['long -2']);
    assert.equal(JSON.parse(await shell(server, await copied('CLI command'))).offset, 1);
    await enter('Key', 'x');
    await sees('not a valid long');
    await open({ view: 'topic', ...topic, from: START, to: Date.now() + 1, tab: 'records', header: 'trace=a=1' });
    await page.getByLabel('Decode').uncheck();
    await hasRecords(4, [`base64 ${data['avro-key'].toString('base64')}`]);
  });

  await t.test('results from compacted partitions show the age of their check', async () => {
    await page.route(
      '**/ResolveWindow',
      async (route) => {
        const json = await (await route.fetch()).json();
        json.results[0].answers[1].compactionCheckAgeMs = '90000';
        await route.fulfill({ json });
      },
      { times: 1 },
    );
    await open({ ...ORDERS, from: START, to: START + 2000 });
    await sees('1 compacted partition, checked 1m 30s ago');
  });

  await t.test('status shows nodes and index coverage', async () => {
    await open({ view: 'status' });
    await hasColumn(3, ['Serving', 'Serving', 'Serving']);
    await open({ view: 'status', tab: 'coverage', q: 'orders' });
    await hasColumn(3, ['4 of 4']);
  });

  await t.test('a failed request can be retried, and 5,000 topics are paged and filtered', async () => {
    await open({ ...ORDERS, topic: 'ordrs' });
    await sees('Could not load');
    await sees('Did you mean orders?');
    await page.route('**/ListTopics', (route) => route.abort());
    await open({});
    await sees('unreachable');
    const topics = Array.from({ length: 5000 }, (_, i) => ({
      source: 'prod',
      topic: `t${i}`,
      partitionCount: 1,
      activity: { asOfMs: '9000000', maxTimestampMs: `${i}`, recentOffsetCount: `${i}`, recentSpanMs: '60000' },
    }));
    await page.route('**/ListTopics', (route) => route.fulfill({ json: { sources: [], topics } }));
    await click('Retry');
    await click('Next');
    await sees('26–50 of 5,000');
    await click('Last record');
    await hasColumn(
      1,
      Array.from({ length: 25 }, (_, i) => `t${4999 - i}`),
    );
    await page.keyboard.type('/t4999');
    await hasColumn(1, ['t4999']);
    await page.keyboard.type('x');
    await sees('No topic matches');
  });

  await t.test('topics with unknown traffic are reported, because they may be quiet', async () => {
    const activity = { asOfMs: '9000000', maxTimestampMs: '0', recentOffsetCount: '0', recentSpanMs: '60000' };
    const topics = [{ topic: 'idle', activity }, { topic: 'offline' }].map((row) => ({
      ...row,
      source: 'prod',
      partitionCount: 1,
    }));
    await page.route('**/ListTopics', (route) => route.fulfill({ json: { sources: [], topics } }));
    await open({ tab: 'quiet' });
    await click('Refresh');
    await hasColumn(1, ['idle']);
    await sees('Quiet (≥ 1)');
    await sees('The recent traffic of 1 topic is unknown');
  });

  await t.test('a steady topic that has stopped is marked and listed first, and an idle one is not', async () => {
    const activity = { asOfMs: '3240000', maxTimestampMs: '0', recentOffsetCount: '0', recentSpanMs: '60000' };
    const silence = { usualOffsetCount: '1440', usualSpanMs: '3600000' };
    const topics = [
      { source: 'prod', partitionCount: 1, topic: 'dlq', activity },
      { source: 'prod', partitionCount: 1, topic: 'inventory', activity: { ...activity, silence } },
    ];
    await page.route('**/ListTopics', (route) => route.fulfill({ json: { sources: [], topics } }));
    await open({});
    await click('Refresh');
    await hasColumn(2, ['Silent for 54m', '54m ago']);
    await sees('usually 24/min');
    assert.equal(await page.locator('td .warn').count(), 1);
  });

  await t.test('a page that is not refreshed shows the age of its data', async () => {
    const tab = await openTab(browser, server);
    await tab.page.clock.install();
    await tab.open({});
    await tab.signIn('admin');
    await tab.sees(/Quiet \(/);
    await tab.page.clock.fastForward('03:00:00');
    await tab.page.getByText(/^Loaded 3h( \d+m)? ago$/).waitFor();
    await tab.click('Refresh');
    await tab.page.getByText(/^As of /).waitFor();
    assert.deepEqual(tab.violations, []);
    await tab.page.close();
  });

  await t.test('there was no script error, CSP violation or external request', () => assert.deepEqual(violations, []));
}

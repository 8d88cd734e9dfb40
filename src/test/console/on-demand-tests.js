// A topic that exceeds the scan budget opens at once, and only a click starts a large download.
import assert from 'node:assert/strict';
import { at, grpcClients, produce, timesUntil } from './clients.js';
import { eventually, shell } from './stack.js';
import { openTab } from './tab.js';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const PARTITIONS = [0, 1, 2];
/** Per partition: one record of 1 kB every two seconds, for five hours. */
const RECORDS = 9000;
const STEP_MS = 2000;
const SERVER_TERMS = /scan\.|max_bytes|allow_bounded|local_only|whence\.kafka|start setting/;

/**
 * @param {import('node:test').TestContext} t @param {import('./stack.js').Server} server
 * @param {import('playwright-core').Browser} browser
 */
export async function onDemandTests(t, server, browser) {
  const grpc = grpcClients(server.grpc);
  const tab = await openTab(browser, server);
  const { page, open, click, sees, signIn, enter, hasColumn, hasRecords, copied, violations } = tab;
  await page.setViewportSize({ width: 1366, height: 768 });
  const id = Date.now();
  const start = id - (id % HOUR) - 5 * HOUR;
  const big = { view: 'topic', source: 'lazy', topic: `lazy-big-${id}` };
  await grpc.log.createTopic({ source: 'live', topic: big.topic, partitionCount: PARTITIONS.length });
  for (let first = 0; first < RECORDS; first += 100) {
    const entries = PARTITIONS.map((partition) => ({
      topic: big.topic,
      partition,
      records: Array.from({ length: 100 }, (_, i) => ({
        timestampMs: BigInt(start + (first + i) * STEP_MS + partition),
        value: Buffer.from(JSON.stringify({ n: first + i, partition, pad: 'x'.repeat(970) })),
      })),
    }));
    for (const { error } of (await grpc.log.append({ source: 'live', entries })).results) assert.ifError(error);
  }
  for (const source of ['lazy', 'direct']) await eventually(() => grpc.log.describeTopic({ ...big, source }));

  const isIndexed = async () => (await grpc.log.describeTopic(big)).index?.started;
  async function downloadedBytes() {
    const { sources } = await grpc.log.listTopics({ source: 'lazy' });
    return sources[0].downloads.reduce((total, row) => total + Number(row.lastDayBytes), 0);
  }
  /** @param {number} from @param {number} to */
  const paste = (from, to) => enter('From', [from, to].map((ms) => new Date(ms).toISOString()).join(' to '));
  /** @param {string} text */
  const hasCount = (text) => page.locator('.stats dd').first().getByText(text, { exact: true }).waitFor();
  async function assertFirstRecordInView() {
    const box = await page.locator('.record summary').first().boundingBox();
    assert.ok(box && box.y + box.height <= 768, `the first record is at ${JSON.stringify(box)}`);
  }
  const makeExact = () => page.getByRole('button', { name: /^Make exact \(downloads about [\d.]+\sMB\)$/ });
  await open({});
  await signIn('admin');

  await t.test('a topic opens with an estimated chart and its latest records in view', async () => {
    await open(big);
    await sees('≈ 27,000 records');
    await sees('The chart is estimated from offsets');
    await makeExact().waitFor();
    const newest = Array.from({ length: 50 }, (_, i) => RECORDS - 1 - Math.floor(i / 3));
    await hasRecords(3, newest.slice(0, 25));
    await assertFirstRecordInView();
    const command = (await copied('CLI command')).replace('--source=lazy', '--source=direct');
    assert.equal((await shell(server, command)).trim().split('\n').length, 26);
    await click('Next');
    await hasRecords(3, newest.slice(25));
    assert.equal(await page.locator('.notice').count(), 1);
    await page.getByRole('application').press('Home');
    assert.match(await page.locator('.tooltip').innerText(), /^≈ [\d,]+ records$/m);
  });

  await t.test('a filter of the latest records states how far it searched', async () => {
    await open({ ...big, where: '/n=8000' });
    await hasRecords(3, [8000, 8000, 8000]);
    await sees('Only the last 3,334 offsets of each partition were read');
    await click('Clear filters');
    await sees('Records 1–25');
  });

  await t.test('a rare filter asks before it searches a whole window, and shows what it has found', async () => {
    await open({ ...big, from: start, to: start + 5 * HOUR, tab: 'records', where: '/partition=1\n/n=5' });
    await sees(/Searched 20,0\d\d of 27,000 offsets/);
    await hasRecords(3, [5]);
    await page.getByRole('button', { name: /^Search [\d,]+ more$/ }).click();
    await sees('Records 1–1');
    assert.equal(await page.getByText('Searched').count(), 0);
    await open(big);
    await sees('Records 1–25');
  });

  await t.test('a short window is counted, and a long one estimated, within 20 MB each', async () => {
    for (const [minutes, maxBytes, total, note] of /** @type {const} */ ([
      [5, '8388608', '≥ 450', 'The window may lack late records'],
      [240, '8388608', '≈ 21,600', "the window's count are estimated"],
    ])) {
      const before = await downloadedBytes();
      const resolving = page.waitForRequest('**/ResolveWindow');
      await paste(start + 30 * MINUTE, start + (30 + minutes) * MINUTE);
      await hasCount(total);
      await hasColumn(2, [900, 900, 900]);
      await hasColumn(3, Array(3).fill(900 + minutes * 30));
      await hasRecords(3, [900, 900, 900, 901, 901]);
      await sees(note);
      assert.equal((await resolving).postDataJSON().scan.maxBytes, maxBytes);
      const bytes = (await downloadedBytes()) - before;
      assert.ok(bytes > 0 && bytes < 20e6, `${bytes} bytes were downloaded`);
      assert.doesNotMatch(await page.locator('main').innerText(), SERVER_TERMS);
    }
    await page.getByRole('link', { name: 'Records', exact: true }).click();
    await sees('Records 1–25');
    await assertFirstRecordInView();
  });

  await t.test('the CLI command prints the filtered records of a bounded window', async () => {
    const window = { from: start + HOUR, to: start + HOUR + MINUTE, tab: 'records' };
    await open({ ...big, source: 'direct', ...window, where: '/partition=1\n/n=1803', contains: '"n":1803,' });
    await hasRecords(3, [1803]);
    const { partition, offset } = JSON.parse(await shell(server, await copied('CLI command')));
    assert.deepEqual([partition, offset], [1, 1803]);
  });

  await t.test('a record is found by offset, linked to and copied', async () => {
    await open(big);
    await page.getByLabel('Partition', { exact: true }).fill('2');
    await enter('Offset', '4242');
    await sees('"n": 4242');
    const [link, line] = [await copied('Copy link'), await copied('Copy record')];
    assert.equal(JSON.parse(await copied('Copy value')).n, 4242);
    const command = (await copied('CLI command')).replace('--source=lazy', '--source=direct');
    assert.equal((await shell(server, command)).split('\n')[0], line.trim());
    await page.getByRole('link', { name: 'Earlier' }).click();
    await sees('"n": 4217');
    await enter('Offset', '99999');
    await sees('Could not load');
    assert.doesNotMatch(await page.locator('main').innerText(), /_/);
    await page.goto(link);
    await sees('"n": 4242');
  });

  await t.test("a group's next record is one click away, and its skip plan shows it", async () => {
    const group = `lazy-${id}`;
    const entries = [{ topic: big.topic, partition: 1, nextOffset: 77n }];
    assert.ifError((await grpc.groups.commitOffset({ source: 'live', group, entries })).results[0].error);
    await open({ view: 'group', source: 'lazy', group });
    await page.getByTitle('Show this record').click();
    await sees('"n": 77');
    await page.getByRole('link', { name: 'Skip…' }).click();
    await hasColumn(4, [78]);
    await hasRecords(3, [77]);
    await sees('"n": 77');
    await open({ view: 'reset', source: 'lazy', group, at: start + 4 * HOUR });
    await hasColumn(4, [7200]);
    await hasRecords(3, [77, 78, 79, 80, 81]);
    await sees('also skips the records after these, up to offset 7199');
    await open({ view: 'record', source: 'lazy', topic: big.topic, partition: 1, offset: 10, group });
    await page.getByRole('link', { name: 'Skip…' }).click();
    await sees('The group has already passed offset 10');
  });

  await t.test('the note has the caveats, and a recent window is priced without its chart', async () => {
    await page.route('**/GetHistogram', async (route) => {
      const json = await (await route.fetch()).json();
      const isTiered = json.estimate && !route.request().postDataJSON().estimateTiered;
      if (isTiered) json.estimate.warnings = ['ESTIMATE_WARNING_COMPACTED', 'ESTIMATE_WARNING_TIERED_STORAGE'];
      await route.fulfill({ json });
    });
    await page.route('**/DescribeTopic', async (route) => {
      const json = await (await route.fetch()).json();
      await route.fulfill({ json: { ...json, index: { ...json.index, maxBackfillBytes: '15000000' } } });
    });
    await open({ ...big, last: '7d' });
    await sees(/compaction has removed.*omits tiered storage.*above this server's limit of 15\sMB/);
    await click('Estimate tiered storage');
    await sees(/from offsets, so late records count where they were appended\. An index needs/);
    await open({ ...big, last: '7d', from: start + 3 * HOUR, to: start + 3 * HOUR + MINUTE });
    await sees(/Make window exact \(downloads about 1[01](\.\d)?\sMB\)/);
    await sees('≈ 27,000 records');
    for (const rpc of ['GetHistogram', 'DescribeTopic']) await page.unroute(`**/${rpc}`);
    await click('Refresh');
  });

  await t.test('a window that starts early in its chart is also priced alone', async () => {
    await open({ ...big, last: '1d', from: start + HOUR, to: start + HOUR + 35 * MINUTE });
    await sees(/Make window exact \(downloads about 2[12]/);
  });

  await t.test('a transactional topic shows its warnings, its last data record and readable text', async () => {
    const marked = { ...big, topic: `lazy-marked-${id}` };
    await grpc.log.createTopic({ source: 'live', topic: marked.topic, partitionCount: 1 });
    const records = [String.raw`{"city":"Z\u00fcrich \\u00fc \u202e"}`, '\0\0\0\0\x07\x02'].map((text) => ({
      timestampMs: BigInt(start + 500),
      value: Buffer.from(text),
    }));
    await grpc.log.append({ source: 'live', entries: [{ topic: marked.topic, partition: 0, records }] });
    await eventually(() => grpc.log.describeTopic(marked));
    // Append cannot write transactions.
    const calls = /\/(DescribeTopic|GetHistogram|ResolveWindow)$/;
    await page.route(calls, async (route) => {
      const json = await (await route.fetch()).json();
      if (json.maxTimestampMs) json.maxTimestampMs = String(id);
      if (json.estimate) json.estimate.warnings = ['ESTIMATE_WARNING_TRANSACTIONS'];
      if (json.results) json.results[0].answers[0].openTransaction = true;
      await route.fulfill({ json });
    });
    await open({ ...marked, from: start + 123, to: start + MINUTE, tab: 'records', raw: 1, contains: 'city' });
    await sees('An open transaction may hold back records in 1 partition');
    await sees('1 record with a schema ID could only be searched as bytes');
    await sees(/Last record [56]\s?h/);
    await sees(String.raw`Zürich \\u00fc \u202e`);
    assert.ok(
      await page.getByLabel('From', { exact: true }).evaluate((input) => input.scrollWidth <= input.clientWidth),
    );
    await page.unroute(calls);

    await produce(grpc, marked.topic, 0, [start + HOUR]);
    await grpc.log.startIndex({ ...marked, fromMs: BigInt(start + HOUR) });
    await eventually(async () => assert.ok((await grpc.log.describeTopic(marked)).partitions[0].index?.completeFromMs));
    await open({ view: 'status', tab: 'coverage', q: marked.topic });
    await sees(/Brokers: \S+:\d+ · Index start: on-demand/);
    await sees(/^From \d{4}-/);
  });

  await t.test('browsing starts no index, even after a lookup by another client', async () => {
    const position = { kind: /** @type {const} */ ({ case: 'atOrAfter', value: at(start) }) };
    await grpc.resolver.resolveTimestamp({ source: 'lazy', queries: [{ topic: big.topic, position }] });
    await open({ ...big, from: start, to: start + MINUTE, last: '1d' });
    await sees('≈ 27,000 records');
    await hasCount('≥ 90');
    assert.equal(await isIndexed(), false);
  });

  await t.test('Make exact shows the progress of the index, and the page updates when it ends', async () => {
    // The download is too short to observe reliably.
    await page.route('**/DescribeTopic', async (route) => {
      const json = await (await route.fetch()).json();
      const index = { state: 'INDEX_STATE_CATCHING_UP', fetchedOffsetCount: '10', remainingOffsetCount: '30' };
      if (json.index?.started) json.partitions[0].index = index;
      await route.fulfill({ json });
    });
    await makeExact().click();
    await sees(/Indexing 1 partition: 30 offsets left/);
    await page.unroute('**/DescribeTopic');
    await hasCount('90');
    await page.getByText('27,000 records', { exact: true }).waitFor();
    assert.equal(await page.locator('.notice').count(), 0);
  });

  await t.test('without an index, Make exact scans for the late records of a window', async () => {
    await produce(grpc, big.topic, 0, [start + 1]);
    await open({ ...big, source: 'direct', from: start, to: start + MINUTE });
    await hasCount('≥ 90');
    await makeExact().click();
    await hasCount('91');
    await hasColumn(3, [RECORDS + 1, 30, 30]);
  });

  await t.test('a page of a wide topic reads few partitions', async () => {
    const wide = { ...big, topic: `lazy-wide-${id}` };
    const partitions = Array.from({ length: 120 }, (_, partition) => partition);
    await grpc.log.createTopic({ source: 'live', topic: wide.topic, partitionCount: partitions.length });
    const entries = partitions.map((partition) => ({
      topic: wide.topic,
      partition,
      records: timesUntil(3, MINUTE, start + 2 * MINUTE + partition).map((ms) => ({ timestampMs: BigInt(ms) })),
    }));
    for (const { error } of (await grpc.log.append({ source: 'live', entries })).results) assert.ifError(error);
    await eventually(() => grpc.log.describeTopic(wide));
    // Playwright does not report the body of a streaming request.
    let ranges = 0;
    await page.exposeFunction('countRanges', (/** @type {string} */ body) => {
      ranges += body.match(/startOffset/g)?.length ?? 0;
    });
    await page.evaluate(`{
      const send = fetch;
      globalThis.fetch = async (path, options) => {
        if (options?.body instanceof Blob) await countRanges(await options.body.text());
        return send(path, options);
      };
      undefined;
    }`);
    await open(wide);
    await hasRecords(2, partitions.toReversed().slice(0, 25));
    await open({ ...wide, from: start + MINUTE, to: start + 2 * MINUTE, tab: 'records' });
    await hasRecords(2, partitions.slice(0, 25));
    await hasRecords(3, Array(25).fill(1));
    await sees('≈ 120 records');
    await sees("the window's offsets and count are estimated");
    assert.ok(ranges >= 50 && ranges <= 52, `${ranges} ranges were read`);
  });

  await t.test("errors name neither API fields nor the server's settings", async () => {
    const cause = "partition 0 of topic 'allow_list' needs a scan of offsets that are not indexed";
    const message = `${cause}. Raise scan.max_bytes, or index this range with the source's start setting`;
    const error = { reason: 'ERROR_REASON_NOT_FOLLOWED', message, metadata: {} };
    await page.route('**/ResolveWindow', (route) => route.fulfill({ json: { results: [{ error, answers: [] }] } }));
    await open({ ...big, from: start, to: start + 1 });
    await sees(`${cause}. Choose a more recent period`);
    for (const topic of ['orders', 'lazy-missing']) {
      await open({ ...big, topic });
      await page.getByRole('alert').getByText(`'${topic}'`).waitFor();
      assert.doesNotMatch(await page.locator('main').innerText(), SERVER_TERMS);
    }
  });

  await t.test('there was no script error, CSP violation or external request', () => assert.deepEqual(violations, []));
  await page.close();
}

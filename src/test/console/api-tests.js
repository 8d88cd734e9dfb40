// The HTTP API, as a Connect client and a plain HTTP client see it.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { Code, ConnectError } from '@connectrpc/connect';
import { at, connectClients, grpcClients, START } from './clients.js';
import { eventually } from './stack.js';

/** @import { TestContext } from 'node:test' */
/** @import { Server } from './stack.js' */

const LIST = '/whence.v1.LogService/ListTopics';

/** @param {string} url @param {Record<string, string>} [extraHeaders] */
async function post(url, body = '{}', extraHeaders) {
  const headers = { 'Content-Type': 'application/json', Authorization: 'Bearer admin', ...extraHeaders };
  const [response] = await once(request(url, { method: 'POST', headers }).end(body), 'response');
  return `${response.statusCode} ${await text(response)}`;
}

/** @param {string} directory */
async function unaryMethods(directory) {
  const files = readdirSync(directory).filter((name) => name.endsWith('.js'));
  /** @type {Record<string, {methods?: import('@bufbuild/protobuf').DescMethodUnary[]}>[]} */
  const modules = await Promise.all(files.map((name) => import(`${directory}/${name}`)));
  return modules
    .flatMap((module) => Object.values(module))
    .flatMap((value) => value.methods ?? [])
    .filter((method) => method.methodKind === 'unary');
}

/** @param {unknown} failure */
function status(failure) {
  const { code, rawMessage, details } = ConnectError.from(failure);
  return { code, rawMessage, details: details.map((detail) => 'type' in detail && [detail.type, ...detail.value]) };
}

/** @param {TestContext} t @param {Server} server */
export async function apiTests(t, { http, grpc: address }) {
  const [connect, grpc] = [connectClients(http), grpcClients(address)];
  const metrics = async () => (await fetch(`${http}/q/metrics`)).text();

  await t.test('every public unary RPC needs a token and has the same status as over gRPC', async () => {
    const methods = await unaryMethods('./target/whence/v1');
    assert.ok(methods.length >= 20);
    for (const method of methods) {
      const [actual, expected, anonymous] = await Promise.all(
        [connect, grpc, connectClients(http, '')].map(({ transport }) =>
          transport.unary(method, undefined, 30_000, {}, {}).then(() => undefined, status),
        ),
      );
      assert.deepEqual(actual, expected, method.name);
      assert.equal(anonymous?.code, Code.Unauthenticated, method.name);
    }
  });

  await t.test('the peer service has no route', async () => {
    assert.match(await post(`${http}/whence.peer.v1.PeerService/PeerPing`), /^404/);
  });

  await t.test('a wrong service or field is answered with the right ones', async () => {
    const commit = '/whence.v1.GroupOffsetsService/CommitOffset';
    assert.match(await post(`${http}/whence.v1.ResolverService/CommitOffset`), new RegExp(`^404.*${commit}`));
    assert.match(await post(http + commit, '{"entries":[{"offset":1}]}'), /^400.*nextOffset.*allowRewind/);
  });

  await t.test('lookups keep 64-bit offsets over HTTP/1.1 and HTTP/2', async () => {
    for (const { resolver } of [connect, connectClients(http, 'admin', '2')]) {
      const { results } = await resolver.resolveTimestamp({
        source: 'old',
        queries: [{ topic: 'large', position: { kind: { case: 'atOrAfter', value: at(START) } } }],
      });
      assert.deepEqual(
        results[0].answers.map((answer) => answer.offset),
        [9007199254740993n, 73314510714175488n],
      );
    }
  });

  await t.test('a stream delivers its records in order, or its error', async () => {
    /** @param {string} token */
    async function offsets(token) {
      const all = [];
      const ranges = [{ topic: 'orders', endOffset: 600n }];
      for await (const { chunks } of connectClients(http, token).records.exportRecords({ source: 'prod', ranges })) {
        all.push(...chunks.flatMap((chunk) => chunk.records.map((record) => Number(record.info?.offset))));
      }
      return all;
    }
    assert.deepEqual(await offsets('admin'), [...Array(600).keys()]);
    await assert.rejects(offsets('viewer'), { code: Code.PermissionDenied });
  });

  await t.test('a disconnect ends a watch on the server', async () => {
    const controller = new AbortController();
    const watch = connect.resolver.watchTimestamp(
      { source: 'prod', queries: [{ topic: 'orders', time: at(Date.now()) }] },
      { signal: controller.signal },
    );
    await watch[Symbol.asyncIterator]().next();
    assert.match(await metrics(), /^whence_watches\S* 1/m);
    controller.abort();
    await eventually(async () => assert.match(await metrics(), /^whence_watches\S* 0/m));
  });

  await t.test('headers are checked', async () => {
    for (const [name, value, expected] of [
      ['Host', 'other.test', '403.*allowed-hosts'],
      ['Host', 'localhost.other.test', '403'],
      ['Host', 'WHENCE.test:1', '200'],
      ['Host', '[::1]:1', '200'],
      ['Origin', http, '200'],
      ['Origin', 'http://127.0.0.1:1', '403.*cross-origin'],
      ['Origin', 'null', '403'],
      ['Content-Type', 'text/plain', '415'],
      ['Content-Type', 'application/json; charset=UTF-8', '200'],
      ['Content-Encoding', 'gzip', '501'],
      ['Connect-Protocol-Version', '2', '400'],
      ['Connect-Timeout-Ms', 'soon', '400'],
      ['Connect-Timeout-Ms', '0', '504'],
      ['Expect', '100-continue', '200'],
      ['Authorization', 'Bearer wrong', '401'],
    ]) {
      assert.match(await post(http + LIST, '{}', { [name]: value }), new RegExp(`^${expected}`), `${name}: ${value}`);
    }
    const forwarded = { Authorization: '', 'X-Forwarded-Client-Cert': 'Subject="CN=client"' };
    assert.match(await post(http + LIST, '{}', forwarded), /^401/);
  });

  await t.test('rejected bodies release their memory', async () => {
    for (let i = 0; i < 8; i++) assert.match(await post(http + LIST, ' '.repeat(5 << 20)), /^400.*LIMIT_EXCEEDED/);
    assert.match(await post(http + LIST, ''), /^400.*expected a JSON object/);
    assert.match(await post(http + LIST, '{}'.padEnd(4 << 20)), /^200/);
  });

  await t.test('probes accept any host, and only console files are served', async () => {
    for (const path of ['health', 'health/live', 'health/ready', 'health/started', 'metrics']) {
      const [response] = await once(request(`${http}/q/${path}`, { headers: { Host: 'pod.test' } }).end(), 'response');
      assert.equal(response.resume().statusCode, 200);
    }
    assert.match((await fetch(http)).headers.get('Content-Security-Policy') ?? '', /^default-src 'none'/);
    assert.equal((await fetch(`${http}/console/..%2Fapplication.properties`)).status, 404);
  });
}

/** @param {TestContext} t @param {Server} server */
export async function tlsTests(t, { http, https, directory }) {
  /** @param {string} name */
  const file = (name) => readFileSync(`${directory}/${name}`);
  /** @param {string} name @param {'1.1' | '2'} version */
  function client(name, token = '', version = '2') {
    const identity = name ? { cert: file(`${name}.pem`), key: file(`${name}.key`) } : {};
    return connectClients(https, token, version, { ca: file('server.pem'), agent: false, ...identity }).log;
  }

  await t.test('the plaintext port has no API or console', async () => {
    assert.match(await post(http + LIST), /^404/);
    assert.equal((await fetch(http)).status, 404);
  });

  await t.test('the certificate is the principal unless there is a token', async () => {
    assert.equal((await client('client', '', '1.1').listTopics({})).sources.length, 1);
    await assert.rejects(client('client').createTopic({ topic: 'orders' }), { code: Code.PermissionDenied });
    await assert.rejects(client('client', 'wrong').listTopics({}), { code: Code.Unauthenticated });
    assert.equal((await client('client', 'admin').createTopic({ topic: 'orders' })).topic?.topic, 'orders');
  });

  await t.test('a token does not replace a trusted certificate, and the CA is reloaded', async () => {
    await assert.rejects(client('', 'admin', '1.1').listTopics({}));
    await assert.rejects(client('stranger', 'admin', '1.1').listTopics({}));
    const former = client('client', 'admin', '1.1');
    copyFileSync(`${directory}/stranger.pem`, `${directory}/client.pem`);
    await eventually(() => client('stranger', 'admin', '1.1').listTopics({}));
    await assert.rejects(former.listTopics({}));
  });
}

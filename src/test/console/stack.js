// Starts a broker and packaged servers on loopback ports.
import { execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

/** @typedef {{http: string, https: string, grpc: string, directory: string}} Server */

export const ROOT = join(import.meta.dirname, '../../..');
/** What Confluent's serializers wrote. @type {{records: {name: string, data: string}[], schemas: Record<string, object>}} */
export const FIXTURES = JSON.parse(readFileSync(`${ROOT}/src/test/resources/registry/fixtures.json`, 'utf8'));
const JVM = ['-Xmx768m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
const ALL = { sources: ['*'], topics: ['*'], groups: ['*'] };
const POLICY = {
  tokens: ['admin', 'viewer'].map((name) => ({ name, sha256: createHash('sha256').update(name).digest('hex') })),
  grants: [
    { ...ALL, principals: ['token:admin'], permissions: ['admin', 'write', 'reset', 'read-records'] },
    { ...ALL, principals: ['token:viewer', 'cert:CN=client'], permissions: ['lookup'], topics: ['orders'] },
  ],
};

/** Retries until the check stops throwing. @template T @param {() => T | Promise<T>} check */
export async function eventually(check, timeoutMs = 30_000) {
  for (const deadline = Date.now() + timeoutMs; ; await setTimeout(100)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
  }
}

export class Stack {
  #directory = mkdtempSync(join(tmpdir(), 'whence-console-'));
  /** @type {import('node:child_process').ChildProcess[]} */
  #children = [];
  /** A stand-in for the Schema Registry of the embedded source. */
  #registry = createServer((request, response) => {
    const schema = FIXTURES.schemas[request.url?.split('?')[0] ?? ''];
    response.writeHead(schema ? 200 : 404).end(JSON.stringify(schema ?? { error_code: 40403 }));
  });

  /** Returns the output up to a match. @param {string[]} args @param {RegExp} ready @returns {Promise<string>} */
  #java(args, ready) {
    const child = spawn('java', [...JVM, `-Djava.io.tmpdir=${this.#directory}`, ...args], { cwd: this.#directory });
    this.#children.unshift(child);
    child.stderr.pipe(process.stderr);
    return new Promise((resolve, reject) => {
      let output = '';
      child.stdout.on('data', (chunk) => {
        output += chunk;
        if (chunk.includes(' ERROR ')) process.stderr.write(chunk);
        if (ready.test(output)) resolve(output);
      });
      const fail = () => reject(new Error(`The process did not start:\n${output}`));
      child.on('close', fail);
      setTimeout(300_000, null, { ref: false }).then(fail);
    });
  }

  /** @param {string} name @param {string[]} settings @returns {Promise<Server>} */
  async #server(name, settings) {
    const directory = this.#directory;
    writeFileSync(join(directory, `${name}.yaml`), JSON.stringify(POLICY));
    const common = [
      'grpc.port=0',
      'http.port=0',
      'shutdown.delay=0s',
      'preload.warm-up=0s',
      `data=${name}`,
      `access.policy=${name}.yaml`,
    ];
    const options = [...common, ...settings].map((setting) => `-Dwhence.${setting}`);
    const log = await this.#java(
      [...options, '-jar', `${ROOT}/target/quarkus-app/quarkus-run.jar`],
      /Listening on.*\n/,
    );
    const [http, https, grpc] = [
      /Listening on: http:\/\/(\S+)/,
      /HTTPS listens: address=(\S+)/,
      /gRPC listens: address=(\S+)/,
    ].map((pattern) => pattern.exec(log)?.[1] ?? '');
    await eventually(async () => {
      const health = await fetch(`http://${http}/q/health/ready`);
      if (!health.ok) throw new Error(await health.text());
    }, 120_000);
    return { http: `http://${http}`, https: `https://${https}`, grpc, directory };
  }

  /** Serves a SampleBroker as "prod", and offsets above 2^53 as "old". */
  async plainServer() {
    const classPath = ['test-classes', 'classes', 'quarkus-app/lib/main/*', 'quarkus-app/lib/boot/*']
      .map((path) => `${ROOT}/target/${path}`)
      .join(':');
    const options = [`-Dbasedir=${ROOT}`, '-Djava.util.logging.manager=org.jboss.logmanager.LogManager'];
    const address = /^\S+:\d+(?= \/)/m;
    const output = await this.#java(
      [...options, '-cp', classPath, 'io.whence.testkit.SampleBroker', '4', '600'],
      address,
    );
    execFileSync('python3', [`${ROOT}/clients/conformance/archive.py`, join(this.#directory, 'old')]);
    await once(this.#registry.listen(0, '127.0.0.1'), 'listening');
    const { port } = /** @type {import('node:net').AddressInfo} */ (this.#registry.address());
    return this.#server('plain', [
      `embedded.schema-registry.url=http://127.0.0.1:${port}`,
      `kafka.prod.bootstrap=${address.exec(output)}`,
      'archive.old.dirs=old',
      'http.allowed-hosts=whence.test',
    ]);
  }

  /** Trusts only the self-signed certificate "client". */
  mutualTlsServer() {
    for (const name of ['server', 'client', 'stranger']) {
      const key = `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${name}.key`;
      const args = `req -x509 ${key} -out ${name}.pem -subj /CN=${name} -addext subjectAltName=IP:127.0.0.1`;
      execFileSync('openssl', args.split(' '), { cwd: this.#directory, stdio: 'pipe' });
    }
    const tls = ['certificate=server.pem', 'key=server.key', 'client-ca=client.pem', 'reload=1s'];
    return this.#server('secure', [...tls.map((setting) => `grpc.tls.${setting}`), 'http.api=on', 'http.tls-port=0']);
  }

  async stop() {
    for (const child of this.#children) {
      if (child.exitCode !== null || child.signalCode !== null) continue;
      if (child.spawnargs.includes('-jar')) child.kill();
      else child.stdin?.end();
      await once(child, 'exit');
    }
    this.#registry.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

// Starts a broker, an OIDC issuer and packaged servers on loopback ports.
import { execFile, execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';

/** @typedef {{http: string, https: string, grpc: string, directory: string}} Server */

export const ROOT = join(import.meta.dirname, '../../..');
/** What Confluent's serializers wrote. @type {{records: {name: string, data: string}[], schemas: Record<string, object>}} */
export const FIXTURES = JSON.parse(readFileSync(`${ROOT}/src/test/resources/registry/fixtures.json`, 'utf8'));
const JVM = ['-Xmx768m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
const BROKER = 'io.whence.testkit.SampleBroker';
const CONSUMER = 'org.apache.kafka.tools.consumer.ConsoleConsumer';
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

/**
 * Runs a copied command. Must not block, because this process serves the Schema Registry.
 * @param {Server} server @param {string} command
 */
export const shell = (server, command) =>
  promisify(execFile)('bash', ['-c', `./${command}`], {
    cwd: ROOT,
    encoding: 'utf8',
    env: { ...process.env, WHENCE_SKIP_BUILD: '1', WHENCE_SERVER: server.grpc, WHENCE_TOKEN: 'admin' },
  }).then(({ stdout }) => stdout);

/** @param {import('node:child_process').ChildProcess} child */
const isBroker = (child) => child.spawnargs.includes(BROKER);

export class Stack {
  #directory = mkdtempSync(join(tmpdir(), 'whence-console-'));
  /** @type {import('node:child_process').ChildProcess[]} */
  #children = [];
  #bootstrap = '';
  #kafkaTools = '';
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

  /** @param {string} name @param {string[]} settings @param {object} policy @returns {Promise<Server>} */
  async #server(name, settings, policy = POLICY) {
    const directory = this.#directory;
    writeFileSync(join(directory, `${name}.yaml`), JSON.stringify(policy));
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

  /** Starts the SampleBroker that the servers follow. */
  async startBroker() {
    const classPath = ['test-classes', 'classes', 'quarkus-app/lib/main/*', 'quarkus-app/lib/boot/*']
      .map((path) => `${ROOT}/target/${path}`)
      .join(':');
    const options = [`-Dbasedir=${ROOT}`, '-Djava.util.logging.manager=org.jboss.logmanager.LogManager'];
    const ready = /^(\S+:\d+) (\/.*)\n/m;
    const output = await this.#java([...options, '-cp', classPath, BROKER, '4', '600'], ready);
    [, this.#bootstrap, this.#kafkaTools] = ready.exec(output) ?? [];
  }

  stopBroker() {
    return this.#stop(this.#children.filter(isBroker));
  }

  /** Joins a group and never commits. Returns after its first record. @param {string} group @param {string} topic */
  async startConsumer(group, topic) {
    const args = `--bootstrap-server ${this.#bootstrap} --group ${group} --topic ${topic} --from-beginning`.split(' ');
    const settings = ['enable.auto.commit=false', 'client.id=worker-1'].flatMap((text) => ['--command-property', text]);
    const quiet = '-Dorg.slf4j.simpleLogger.defaultLogLevel=off';
    await this.#java([quiet, '-cp', this.#kafkaTools, CONSUMER, ...args, ...settings], /status/);
  }

  /** Starts mock-oauth2-server with a login page, and returns its origin. */
  async startIssuer() {
    const file = join(this.#directory, 'issuer.classpath');
    const goal = ['dependency:build-classpath', `-Dmdep.outputFile=${file}`];
    await promisify(execFile)('mvn', ['-q', '-B', '-f', join(import.meta.dirname, 'issuer/pom.xml'), ...goal]);
    const ready = /issuer port (\d+)\n/;
    const source = join(import.meta.dirname, 'issuer/Issuer.java');
    const output = await this.#java(
      ['-Dslf4j.internal.verbosity=WARN', '-cp', readFileSync(file, 'utf8'), source],
      ready,
    );
    return `http://127.0.0.1:${ready.exec(output)?.[1]}`;
  }

  /** Serves the broker as "prod", and offsets above 2^53 as "old". */
  async plainServer() {
    execFileSync('python3', [`${ROOT}/clients/conformance/archive.py`, join(this.#directory, 'old')]);
    await once(this.#registry.listen(0, '127.0.0.1'), 'listening');
    const { port } = /** @type {import('node:net').AddressInfo} */ (this.#registry.address());
    return this.#server('plain', [
      `embedded.schema-registry.url=http://127.0.0.1:${port}`,
      `kafka.prod.bootstrap=${this.#bootstrap}`,
      'archive.old.dirs=old',
      'http.allowed-hosts=whence.test',
    ]);
  }

  /**
   * Serves the broker fully indexed as "live", on demand as "lazy", without an index as "direct", and by the header
   * "at" as "events".
   */
  liveServer() {
    const sources = {
      live: [
        'writable=true',
        'max-staleness=10s',
        'lag-interval=1s',
        'lag-allowed-delay=stopped-.*=1s,nightly-.*=90m',
        'topics=live.*|lazy.*|events.*',
      ],
      lazy: ['start=on-demand', 'topics=lazy.*', 'scan-budget=1M', 'index-after=2'],
      direct: ['start=never', 'topics=lazy.*'],
      events: ['event-time=header:at', 'commit-as=live', 'topics=events.*'],
    };
    const settings = Object.entries(sources).flatMap(([name, own]) =>
      [`bootstrap=${this.#bootstrap}`, 'refresh=1s', ...own].map((setting) => `kafka.${name}.${setting}`),
    );
    return this.#server('live', settings);
  }

  /** A read-only server whose console signs in. The role "sre" may do everything. @param {string} issuer an origin */
  teamServer(issuer) {
    const oidc = {
      issuer: `${issuer}/team`,
      audience: 'whence',
      console: { 'client-id': 'console' },
    };
    const grants = [
      { ...POLICY.grants[0], principals: ['role:sre', 'token:admin'] },
      { ...POLICY.grants[1], principals: ['token:viewer'], sources: ['prod'] },
    ];
    const settings = [`kafka.prod.bootstrap=${this.#bootstrap}`, 'kafka.prod.topics=orders', 'access.read-only=true'];
    return this.#server('team', settings, { tokens: POLICY.tokens, oidc, grants });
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

  /** @param {import('node:child_process').ChildProcess[]} children */
  async #stop(children) {
    for (const child of children) {
      if (child.exitCode !== null || child.signalCode !== null) continue;
      if (isBroker(child)) child.stdin?.end();
      else child.kill(child.spawnargs.includes('-jar') ? 'SIGTERM' : 'SIGKILL');
      await once(child, 'exit');
    }
  }

  async stop() {
    await this.#stop(this.#children);
    this.#registry.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

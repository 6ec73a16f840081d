/**
 * Describes the client templates in `scenarios/clients`: the packages that each needs, and the guarantees that its
 * server claims when configured for maximum safety.
 */
import type { TranslatedService } from '../../scenario/compose/translate.ts';
import { type FaultClass, faultClasses } from '../../scenario/index.ts';

/** A service of a compose file. */
interface Endpoint {
  readonly host: string;
  /** Returns the value of the first of these settings that the service has. For a secret, use `reference` instead. */
  value(...names: readonly string[]): string | undefined;
  /** Like `value`, but returns a placeholder, `${service.NAME}`, that is resolved when the scenario is loaded. */
  reference(...names: readonly string[]): string | undefined;
}

export function endpointOf({ name: host, settings }: TranslatedService): Endpoint {
  const values = settings();
  const find = (names: readonly string[]) => names.find((name) => values.get(name));
  return {
    host,
    value: (...names) => values.get(find(names) ?? ''),
    reference: (...names) => find(names) && `\${${host}.${find(names)}}`,
  };
}

export interface ClientTemplate {
  /**
   * Maps each file's name in the project's folder `tutti` to its path in tutti's package. The first file is the client itself.
   */
  readonly files: Readonly<Record<string, string>>;
  readonly start: { readonly run: string } | { readonly exec: string };
  readonly packages: Readonly<Record<string, string>>;
  /** A command of the client's packages, which must run once after their installation. */
  readonly prepare?: string;
}

export interface ServerRecipe extends Pick<ClientTemplate, 'packages'> {
  /** The names of the server's Docker images, without registry and account, such as `redis`. */
  readonly images: readonly string[];
  /** The port on which the server listens by default. */
  readonly port: number;
  url(service: Endpoint): string;
  /** Whether the client takes the URLs of all members of a cluster. */
  readonly takesList?: true;
  /** Returns an instruction for the user if the service must be reconfigured, or its URL completed, for the client. */
  todo?(service: Endpoint): string | undefined;
  /** The scenario's `guarantees`, as YAML text. Default: atomic broadcast. */
  readonly guarantees?: string | undefined;
  readonly chaos: readonly FaultClass[];
}

export const except = (...others: readonly FaultClass[]) => faultClasses.filter((name) => !others.includes(name));

/** The part of a URL between `//` and the path. */
function authority(host: string, port: string, user?: string, password?: string): string {
  const login = `${user ?? ''}${password === undefined ? '' : `:${password}`}`;
  return `${login && `${login}@`}${host}:${port}`;
}

/** The first address that Kafka advertises to other machines without TLS or a login. */
function kafkaAddress({ value }: Endpoint): string | undefined {
  const listeners = value('KAFKA_ADVERTISED_LISTENERS', 'KAFKA_CFG_ADVERTISED_LISTENERS', 'advertised.listeners') ?? '';
  return listeners
    .split(',')
    .find((listener) => !/SSL|SASL|CONTROLLER|\/\/(localhost|127\.|host\.docker)/.test(listener))
    ?.trim()
    .split('://')[1];
}

export const servers: Readonly<Record<string, ServerRecipe>> = {
  kafka: {
    images: ['kafka', 'kafka-native', 'cp-kafka', 'cp-server'],
    port: 9092,
    packages: { '@platformatic/kafka': '2.20.0' },
    url: (service) => `kafka://${kafkaAddress(service)?.replace(/^:/, `${service.host}:`) ?? `${service.host}:9092`}`,
    takesList: true,
    todo: (service) =>
      kafkaAddress(service) === undefined
        ? `let ${service.host} advertise PLAINTEXT://${service.host}:9092, since other containers cannot use localhost`
        : undefined,
    guarantees: '{ delivery: at-least-once }',
    chaos: except('posix-power-loss', 'disk-errors'),
  },
  rabbitmq: {
    images: ['rabbitmq'],
    port: 5672,
    packages: { amqplib: '2.4.6' },
    url({ host, value, reference }) {
      const user = reference('RABBITMQ_DEFAULT_USER', 'RABBITMQ_USERNAME', 'default_user') ?? 'guest';
      const password = reference('RABBITMQ_DEFAULT_PASS', 'RABBITMQ_PASSWORD', 'default_pass') ?? 'guest';
      const vhost = reference('RABBITMQ_DEFAULT_VHOST', 'default_vhost');
      return `amqp://${authority(host, value('RABBITMQ_NODE_PORT') ?? '5672', user, password)}${vhost ? `/${vhost}` : ''}`;
    },
    guarantees: '{ to: subscribed, delivery: at-least-once, order: none }',
    chaos: except('posix-power-loss', 'disk-errors'),
  },
  nats: {
    images: ['nats', 'nats-server'],
    port: 4222,
    packages: { '@nats-io/jetstream': '3.5.0', '@nats-io/transport-node': '3.5.0' },
    url({ host, value, reference }) {
      const user = reference('user', 'auth', 'authorization.user', 'authorization.token');
      const password = reference('pass', 'authorization.password');
      return `nats://${authority(host, value('port', 'p') ?? '4222', user, password)}`;
    },
    takesList: true,
    chaos: except('posix-power-loss', 'disk-errors'),
  },
  mqtt: {
    images: ['mosquitto', 'eclipse-mosquitto', 'emqx', 'vernemq', 'nanomq', 'hivemq-ce'],
    port: 1883,
    packages: { mqtt: '5.18.1' },
    url: ({ host, value }) => `mqtt://${host}:${value('listener') ?? '1883'}`,
    todo: ({ value }) =>
      value('password_file') !== undefined && value('allow_anonymous') !== 'true'
        ? 'add USER:PASSWORD@ to the URL in SERVER; tutti cannot get the password from the hashed password file'
        : undefined,
    guarantees: '{ to: subscribed, delivery: at-least-once, order: per-sender }',
    chaos: except('crashes', 'power-loss', 'posix-power-loss', 'disk-errors'),
  },
  redis: {
    images: ['redis', 'redis-server', 'redis-stack', 'redis-stack-server', 'valkey'],
    port: 6379,
    packages: { ioredis: '6.2.0' },
    url: ({ host, value, reference }) =>
      `redis://${authority(host, value('port') ?? '6379', undefined, reference('requirepass', 'REDIS_PASSWORD'))}`,
    chaos: except('posix-power-loss', 'disk-errors'),
  },
  postgres: {
    images: ['postgres', 'postgresql', 'postgis', 'pgvector', 'timescaledb'],
    port: 5432,
    packages: { pg: '8.23.1' },
    url({ host, value, reference }) {
      const user = reference('POSTGRES_USER', 'POSTGRESQL_USERNAME') ?? 'postgres';
      const password = reference('POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD');
      const database = reference('POSTGRES_DB', 'POSTGRESQL_DATABASE') ?? user;
      return `postgres://${authority(host, value('port', 'p', 'PGPORT') ?? '5432', user, password)}/${database}`;
    },
    chaos: faultClasses,
  },
  mongodb: {
    images: ['mongo', 'mongodb', 'mongodb-community-server'],
    port: 27017,
    packages: { mongodb: '8.0.0' },
    url({ host, value, reference }) {
      const user = reference('MONGO_INITDB_ROOT_USERNAME', 'MONGODB_INITDB_ROOT_USERNAME');
      const password = reference('MONGO_INITDB_ROOT_PASSWORD', 'MONGODB_INITDB_ROOT_PASSWORD');
      return `mongodb://${authority(host, value('port') ?? '27017', user, password)}`;
    },
    chaos: except('posix-power-loss', 'disk-errors'),
  },
};

export function nodeClient(name: string, packages: ClientTemplate['packages']): ClientTemplate {
  return {
    files: { 'client.mjs': `scenarios/clients/${name}.mjs` },
    start: { run: './tutti/client.mjs' },
    packages,
  };
}

/** Client templates that the user adapts to an application. The first is the default. */
export const skeletons: Readonly<Record<string, ClientTemplate>> = {
  sse: nodeClient('sse', { 'eventsource-parser': '4.1.5' }),
  polling: nodeClient('polling', {}),
  websocket: nodeClient('websocket', { ws: '8.23.4' }),
  socketio: nodeClient('socketio', { 'socket.io-client': '4.8.4' }),
  page: {
    files: { 'user.mjs': 'scenarios/clients/skeletons/user.mjs' },
    start: { exec: 'node tutti/user.mjs' },
    packages: { 'playwright-core': '1.66.1' },
    prepare: 'playwright-core install --with-deps --only-shell chromium',
  },
  python: {
    files: { 'client.py': 'scenarios/clients/skeletons/client.py' },
    start: { exec: 'python3 tutti/client.py' },
    packages: {},
  },
  go: {
    files: {
      'client.go': 'scenarios/clients/skeletons/client.go',
      'tutti/tutti.go': 'src/clients/user/tutti.go',
      'go.mod': 'scenarios/clients/skeletons/go.mod',
    },
    start: { exec: './tutti/client' },
    packages: {},
    prepare: '(cd tutti && go build)',
  },
};

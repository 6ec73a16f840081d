/**
 * Proposes the databases that an application's dependencies name, as programs that run the installed binaries. Each
 * starts empty, needs no password, and syncs a write before it answers.
 */
import { databasePortOf, type Services } from './services.ts';

type Variables = Readonly<Record<string, string>>;

interface Kind {
  /** The name of the program. */
  readonly name: string;
  readonly port: number;
  /** Matches the drivers in npm, PyPI and Go. */
  readonly drivers: RegExp;
  /** Undefined if the server needs more configuration than `init` can guess. */
  readonly recipe?: Recipe;
}

interface Recipe {
  readonly binary: string;
  /** The keys of the program, as YAML. */
  readonly lines: readonly string[];
  /** Matches the schemes of its URLs. */
  readonly schemes: RegExp;
  readonly url: string;
  /** Replaces `url` for a driver in Go. */
  readonly goAddress?: string;
  /** The usual name of the variable that holds the URL. */
  readonly variable: string;
  readonly isSql?: true;
}

const kinds: readonly Kind[] = [
  {
    name: 'postgres',
    port: 5432,
    drivers:
      /^(pg|pg-promise|postgres(ql)?|slonik|prisma \(postgres(ql)?\)|psycopg2?(-binary)?|asyncpg|aiopg|pg8000)$|\/(lib\/pq|jackc\/pgx|go-pg\/pg|driver\/postgres|driver\/pgdriver)(\/v\d+)?$/,
    recipe: {
      binary: 'postgres',
      lines: [
        'exec: postgres -D /data -h 0.0.0.0 -k /tmp',
        'setup: |',
        '  initdb -D /data -U postgres -A trust --locale=C -E UTF8',
        "  echo 'host all all all trust' >> /data/pg_hba.conf",
        'ready: pg_isready -h localhost -U postgres',
      ],
      schemes: /^postgres(ql)?(\+\w+)?$/,
      url: 'postgresql://postgres@postgres:5432/postgres?sslmode=disable',
      variable: 'DATABASE_URL',
      isSql: true,
    },
  },
  {
    name: 'mysql',
    port: 3306,
    drivers:
      /^(mysql2?|mariadb|prisma \(mysql\)|pymysql|mysqlclient|aiomysql|asyncmy|mysql-connector-python)$|\/(go-sql-)?driver\/mysql$/,
    recipe: {
      binary: 'mariadbd',
      lines: [
        'exec: mariadbd --no-defaults --datadir=/data --socket=/tmp/mysql.sock --skip-grant-tables --skip-name-resolve --innodb-log-file-size=8M',
        'setup: |',
        '  mariadb-install-db --no-defaults --datadir=/data --skip-test-db --innodb-log-file-size=8M',
        '  mkdir /data/app',
      ],
      schemes: /^(mysql|mariadb)(\+\w+)?$/,
      url: 'mysql://root@mysql:3306/app',
      goAddress: 'root@tcp(mysql:3306)/app',
      variable: 'DATABASE_URL',
      isSql: true,
    },
  },
  {
    name: 'mongodb',
    port: 27017,
    drivers: /^(mongodb|mongoose|prisma \(mongodb\)|pymongo|motor|mongoengine|beanie)$|\/mongo-driver(\/v\d+)?$/,
    recipe: {
      binary: 'mongod',
      lines: ['exec: mongod --dbpath /data --bind_ip_all', 'setup: mkdir /data'],
      schemes: /^mongodb(\+srv)?$/,
      url: 'mongodb://mongodb:27017/app?journal=true',
      variable: 'MONGODB_URI',
    },
  },
  {
    name: 'redis',
    port: 6379,
    drivers:
      /^((io|aio)?redis|@redis\/client|(io)?valkey|bull(mq)?|(channels|django)-redis|rq)$|\/(go-redis|go-redis\/redis|redigo|rueidis)(\/v\d+)?$/,
    recipe: {
      binary: 'redis-server',
      lines: [
        'exec: redis-server --protected-mode no --dir /data --appendonly yes --appendfsync always',
        'setup: mkdir /data',
      ],
      schemes: /^rediss?$/,
      url: 'redis://redis:6379',
      variable: 'REDIS_URL',
    },
  },
  { name: 'nats', port: 4222, drivers: /^(nats(-py)?|@nats-io\/transport-node)$|\/nats\.go$/ },
  { name: 'rabbitmq', port: 5672, drivers: /^(amqplib|(aio-)?pika)$|\/amqp(091-go)?$/ },
  {
    name: 'kafka',
    port: 9092,
    drivers: /^(kafkajs|(aio|confluent-)kafka|kafka-python)$|\/(sarama|kafka-go|franz-go)$/,
  },
];

export interface DatabaseRecipe extends Recipe {
  readonly name: string;
  /** The driver that the application depends on. */
  readonly dependency: string;
}

interface InstalledDatabases {
  readonly databases: readonly DatabaseRecipe[];
  /** The variables that lead the application to these databases. */
  readonly env: Variables;
  /** The application's variables, without those of `env`. */
  readonly otherVariables: Variables;
  readonly todos: readonly string[];
}

/** Leaves out each database that a service of the compose file provides. */
export function installedDatabases(
  dependencies: readonly string[],
  variables: Variables,
  services: Services,
): InstalledDatabases {
  const provided = kinds.filter(({ name, port }) =>
    services.some((service) => service.name === name || databasePortOf(service) === port),
  );
  const named = kinds.flatMap((kind) => {
    const dependency = dependencies.find((each) => kind.drivers.test(each));
    return dependency === undefined || provided.includes(kind) ? [] : { ...kind, dependency };
  });
  const runnable = named.flatMap(({ name, dependency, recipe }) => (recipe ? { name, dependency, ...recipe } : []));
  // An application with several SQL drivers uses one of them.
  const sql = provided.some(({ recipe }) => recipe?.isSql) ? [] : runnable.filter(({ isSql }) => isSql);
  const chosenSql = sql.find((each) => Object.keys(urlsOf(each, variables)).length > 0) ?? sql[0];
  const databases = runnable.filter((each) => !each.isSql || each === chosenSql);
  const guessed = databases.filter((each) => Object.keys(urlsOf(each, variables)).length === 0);
  const env: Variables = Object.assign(
    Object.fromEntries(
      guessed.map((each) => [each.variable, (each.dependency.includes('/') && each.goAddress) || each.url]),
    ),
    ...databases.map((each) => urlsOf(each, variables)),
  );
  const todos = [
    ...guessed.map(({ name, variable }) => `check that the application reads the address of ${name} from ${variable}`),
    ...(chosenSql ? [`add a program for your migrations, unless the application creates its tables`] : []),
    ...named
      .filter(({ recipe }) => recipe === undefined)
      .map(({ name, dependency }) => `add a program for ${name}, if the application needs it for ${dependency}`),
  ];
  const otherVariables = Object.fromEntries(Object.entries(variables).filter(([name]) => !(name in env)));
  return { databases, env, otherVariables, todos };
}

/**
 * Replaces each URL of this database. SQLAlchemy names its driver in the scheme, as in `postgresql+asyncpg`, and each
 * such driver has its own parameters.
 */
function urlsOf({ schemes, url, isSql }: Recipe, variables: Variables): Variables {
  const entries = Object.entries(variables).flatMap(([name, value]) => {
    const scheme = /^([\w+]+):\/\//.exec(value)?.[1] ?? '';
    if (!schemes.test(scheme)) return [];
    const namesDriver = isSql && scheme.includes('+');
    return [[name, namesDriver ? url.replace(/^\w+/, scheme).replace(/\?.*/, '') : url]];
  });
  return Object.fromEntries(entries);
}

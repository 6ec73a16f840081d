import { expect, it } from 'vitest';
import { translate } from '../../../../src/scenario/compose/translate.ts';
import { credentialFinder, withMaskedErrors } from '../../../../src/search/load/credentials.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

it('finds the credentials of a compose project, and no other settings', () => {
  const environment = {
    PGPASSWORD: 'of-variable',
    URL: 'amqp://app:of%2Furl@broker',
    CONNECTION: 'Host=db;Password=of-string',
    TOKEN_TTL: '86400000',
    ROUTING_KEY: 'chat.messages',
    TLS_KEY: '/etc/key.pem',
    SERVICES: '{"db":{"host":"db.internal"}}',
    REGION: 'eu-central-1',
  };
  const services = translate('compose.yaml', {
    project: {
      services: { db: { image: 'db', environment, command: ['db', '--requirepass', 'of-option'] } },
      secrets: { one: { file: 'one.txt' }, two: { environment: 'TWO' } },
      'x-variables': { TWO: 'of-shell' },
    },
    placeOf: (path) => ({ path, isInProject: true, kind: 'file' }),
    textOf: () => 'of-file',
    counts: new Map(),
    envFiles: ['variables'],
    unsetVariables: [],
  });
  const found = credentialFinder({ services }, temporaryFolder({ variables: 'export TOKEN="of-env"\n' }))!([]);
  expect(found.toSorted().join(' ')).toBe('of%2Furl of-env of-file of-option of-shell of-string of-variable of/url');
});

it('masks an error that quotes .env', () => {
  const errors = [{ file: 'tutti.yaml', line: 1, column: 1, message: 'invalid port: hunter22' }];
  const masked = withMaskedErrors({ errors }, {}, temporaryFolder({ '.env': 'PASS=hunter22\n' }));
  expect(masked.errors[0]!.message).toBe('invalid port: ********');
});

it.each([
  'MYSQL_DSN=app:«my-horse»@tcp(db:3306)/chat',
  'NEO4J_AUTH=neo4j/«my-horse»',
  'clientSecretValue=«my-horse»',
  'CACHE_KEY_SECRET=«my-horse»',
  'DB_PASSWORD=«my#horse»',
  'KEY=«my-horse»',
  'SESSION_KEYS=my-mule, «my-horse»',
  'API_TOKENS=ann:my-mule bob:«my-horse»',
  'SESSION_KEYS=["my-mule","«my,horse»"]',
  'TOKENS={"ann":"«my-horse»"}',
  'SERVICES={"db":[{"password":"«my-horse»"}]}',
  "SERVICES={db: {password: '«my-horse»'}}",
])('finds the marked part of %s', (marked) => {
  const folder = temporaryFolder({ '.env': marked.replace(/[«»]/g, '') });
  expect(credentialFinder({}, folder)!([])).toContain(marked.split(/[«»]/)[1]);
});

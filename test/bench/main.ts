/** `npm run bench [smoke | room | against | ordinary | search | paths | peers]`. Each benchmark reads its own options. */
import '../support/lower-protocols.ts';
import { heading, type Row, rowText } from './table.ts';

const benchmarks: Readonly<Record<string, () => Promise<unknown>>> = {
  all: async () => print(allRows()),
  smoke: async () => print((await import('./searches.ts')).searchRows()),
  room: async () => print((await import('./room.ts')).roomRows()),
  against: async () => print((await import('./against.ts')).againstRows()),
  ordinary: async () => print((await import('./ordinary.ts')).ordinaryRows()),
  search: () => import('./search/main.ts'),
  paths: () => import('./paths/main.ts'),
  peers: async () => print((await import('./peers/rows.ts')).peerRows()),
};

const [name = 'all'] = process.argv.splice(2, 1);
const benchmark = benchmarks[name];
if (benchmark === undefined)
  throw new Error(`there is no benchmark "${name}"; choose one of ${Object.keys(benchmarks).join(', ')}`);
await benchmark();

/** Runs without a search hide the cost of faults, so the default has both. */
async function* allRows(): AsyncIterable<Row> {
  yield* (await import('./searches.ts')).searchRows();
  yield* (await import('./room.ts')).roomRows();
}

async function print(rows: Iterable<Row> | AsyncIterable<Row>): Promise<void> {
  console.log(heading);
  for await (const row of rows) console.log(rowText(row));
}

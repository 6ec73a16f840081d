/**
 * A costly table of the nightly set runs only a share of its rows each night, so that each row runs within a few nights.
 * `TUTTI_DAY=2027-01-31` chooses the rows of that day, and `TUTTI_DAY=all` chooses all rows.
 */
const day = process.env.TUTTI_DAY ?? new Date().toISOString().slice(0, 10);
const msPerDay = 86_400_000;

/** Today's share of the rows. Each row comes once in `nights` nights. */
export function inRotation<Row>(nights: number, rows: readonly Row[]): readonly Row[] {
  if (rows.length < nights) throw new Error(`${rows.length} rows cannot fill ${nights} nights`);
  if (day === 'all') return rows;
  const dayNumber = Date.parse(day) / msPerDay;
  if (!Number.isInteger(dayNumber)) throw new Error(`TUTTI_DAY is "${day}", but must be "all" or like 2027-01-31`);
  return rows.filter((_, index) => index % nights === dayNumber % nights);
}

import { expect, it } from 'vitest';
import { screensSvg } from '../../../../src/report/pictures/screens.ts';
import type { PageScreen } from '../../../../src/run/screens.ts';

function svgOf(page: Partial<PageScreen>, headline?: string): string {
  const pages = [{ name: 'c1', isFreshClient: false, sent: [], sightings: [], ...page }];
  return screensSvg({ atUs: 1, event: 1, digest: '', pages }, headline).text;
}

it('escapes all text that comes from a page', () => {
  const hostile = '"><script>';
  const sightings = [{ id: hostile, elements: [], elsewhere: hostile }];
  expect(svgOf({ png: `AAAA${hostile}`, remark: hostile, sightings }, hostile)).not.toContain('<script');
});

it('marks only the copies of a message that are in view, and counts the others', () => {
  const element = { x: 10, y: 10, width: 50, height: 20, isPending: false };
  const svg = svgOf({ sightings: [{ id: 'c1-1', elements: [element, { ...element, height: 0, isPending: true }] }] });
  expect(svg).toContain('shows c1-1 2 times, 1 as pending, 1 out of view');
  expect(svg.match(/<rect x=/g)).toHaveLength(1);
});

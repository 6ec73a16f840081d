import { expect, it } from 'vitest';
import { maxPacketSize, nodeHeight, type Point, SceneLayout, stopAt } from '../../../../src/report/play/layout.ts';

const tiersOf = (sizes: readonly number[]) =>
  sizes.map((size, tier) => Array.from({ length: size }, (_, index) => `t${tier}-${index}`));

const shapes = [[2], [6], [32], [3, 2, 3], [1, 1, 1, 1], [1, 1, 2, 3, 2, 6], [2, 13, 1, 7]];
const cases = shapes.flatMap((sizes) => [260, 332, 672, 910].map((width) => ({ sizes, width })));

it.each(cases)('no link and no packet crosses a node, with tiers of $sizes in $width pixels', ({ sizes, width }) => {
  const layout = new SceneLayout(tiersOf(sizes), width);
  const places = layout.rows.flat();
  const coveredBy = ({ x, y }: Point, size = { width: 0, height: 0 }) =>
    places.filter(
      (node) =>
        Math.abs(x - node.x) < (node.width + size.width) / 2 - 0.01 &&
        Math.abs(y - node.y) < (nodeHeight + size.height) / 2 - 0.01,
    );
  const distance = (one: Point, other: Point) => Math.hypot(one.x - other.x, one.y - other.y);
  const isOutside = ({ x, y }: Point) => x < 0 || x > width || y < 0 || y > layout.height;
  for (const from of places) {
    expect(coveredBy(from, { width: from.width, height: nodeHeight })).toEqual([from]);
    for (const to of places.filter((other) => other !== from)) {
      const route = layout.routeOf(from.name, to.name);
      const { points } = route;
      const packets = Array.from({ length: 41 }, (_, step) => stopAt(route, step / 40));
      const problems = {
        crossed: points.flatMap((point) => coveredBy(point)),
        covered: packets.flatMap((point) => coveredBy(point, maxPacketSize)),
        outside: points.filter(isOutside),
        // A long segment could cross a node between two points.
        jumps: points.filter((point, index) => distance(point, points[index - 1] ?? point) > 7),
      };
      expect(Object.values(problems).flat(), `${from.name} to ${to.name}`).toEqual([]);
      expect(distance(points[0]!, from)).toBeCloseTo(nodeHeight / 2);
      expect(distance(points.at(-1)!, to)).toBeCloseTo(nodeHeight / 2);
    }
  }
});

it('gives each tier one row, and splits a tier evenly if it is too wide', () => {
  const lengthsAt = (width: number) => new SceneLayout(tiersOf([1, 7]), width).rows.map(({ length }) => length);
  expect(lengthsAt(672)).toEqual([1, 7]);
  expect(lengthsAt(332)).toEqual([1, 4, 3]);
});

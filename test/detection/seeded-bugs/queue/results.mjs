// The texts of the finished jobs, which every client follows.
const results = [];
const followers = new Set();

export function finish({ text }) {
  results.push(text);
  for (const link of followers) link.send({ type: 'result', text, cursor: results.length });
}

export function follow(link, { after }) {
  for (const [index, text] of results.entries())
    if (index >= after) link.send({ type: 'result', text, cursor: index + 1 });
  followers.add(link);
  link.closed.then(() => followers.delete(link));
}

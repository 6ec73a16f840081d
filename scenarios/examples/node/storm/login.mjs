// Looks up the account of each user who connects. A lookup stays in the database's queue after its user has given up.
// With MAX_LOOKUPS, further logins are refused at once, so those that are admitted end in time (admission control).
import { createServer, get } from 'node:http';

const maxLookups = Number(process.env.MAX_LOOKUPS ?? Number.POSITIVE_INFINITY);
let lookups = 0;

function lookUp(path) {
  return new Promise((resolve, reject) => {
    get(`http://accounts:3000${path}`, { agent: false }, (account) => resolve(account.resume())).on('error', reject);
  });
}

const server = createServer(async (request, response) => {
  if (lookups >= maxLookups) {
    response.writeHead(503).end();
    return;
  }
  lookups++;
  try {
    await lookUp(request.url);
  } catch {
    response.statusCode = 502;
  }
  lookups--;
  response.end();
});
server.listen(3000);

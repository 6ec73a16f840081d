// The database of accounts. It is correct, but the scenario limits its capacity.
import { createServer } from 'node:http';

createServer((request, response) => response.end(`account of ${request.url.slice(1)}`)).listen(3000);

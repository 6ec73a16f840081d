/** Runs named checks one after the other, and prints the result or the error of each on one line. */
const { inspect } = require('node:util');

module.exports = async function runChecks(checks) {
  for (const [name, check] of Object.entries(checks)) {
    try {
      console.log(`${name}: ${inspect(await check(), { depth: 6, breakLength: Infinity, compact: true })}`);
    } catch (error) {
      console.log(`${name}: throws ${error.code ?? error.name}`);
    }
  }
};

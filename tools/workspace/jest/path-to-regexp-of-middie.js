// The version of path-to-regexp that @fastify/middie depends on, loaded by Node.js itself instead of by Jest.
const createRequire = globalThis[Symbol.for('createRequire of Node.js')];

module.exports = createRequire(require.resolve('@fastify/middie'))('path-to-regexp');

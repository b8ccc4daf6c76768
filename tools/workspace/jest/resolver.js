const { join } = require('node:path');

const middie = /[\\/]@fastify[\\/]middie[\\/]/;

/** Resolves like Jest, except for an ES module that CommonJS requires, which Jest cannot load on Node.js 20. */
module.exports = (request, options) =>
  request === 'path-to-regexp' && middie.test(options.basedir)
    ? join(__dirname, 'path-to-regexp-of-middie.js')
    : options.defaultResolver(request, options);

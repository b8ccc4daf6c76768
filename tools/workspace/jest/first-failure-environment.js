const Environment = require('./environment.js');

/** Skips the rest of a file once a test has caught a mutant. The other tests would often fail only by timing out. */
module.exports = class extends Environment {
  hasFailed = false;

  handleTestEvent(event, state) {
    super.handleTestEvent(event, state);
    if (event.name === 'test_done' && event.test.errors.length > 0) this.hasFailed = true;
    if (event.name === 'test_start' && this.hasFailed) event.test.mode = 'skip';
  }
};

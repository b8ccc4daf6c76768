import { describe, expect, it } from '@jest/globals';
import { failureDetails } from './failure-details.js';
import type { StoredRow } from './job-record.js';

describe.each(['x', 'é', '🧸', '\0', '"\n'])('the details of failures with messages of %j', (character) => {
  it.each([0, 40, 148, 500, 1_000_000])("fit into 1 KiB and keep the application's frame (%i times)", (count) => {
    const error = character.repeat(count);
    const libraries = '\n    at Client.query (/app/node_modules/pg/lib/client.js:1:1)'.repeat(30);
    const stack = `Error: ${error}${libraries}\n    at Reports.write (/app/reports.js:7:3)${libraries}`;
    let row: StoredRow | undefined;

    for (let attempt = 1; attempt <= 6; attempt++) {
      const details = failureDetails(row, { outcome: 'failed', stack });
      row = { dueAt: 0, outcome: 'failed', attempt, error, ...details };

      expect(Buffer.byteLength(JSON.stringify(details))).toBeLessThanOrEqual(1024);
      expect(JSON.stringify(details)).not.toContain('\\ud83e');
      expect(details.stack).toMatch(/client\.js[^]*reports\.js:7:3/);
      expect(details.earlierErrors ?? []).toHaveLength(Math.min(3, attempt - 1));
    }
  });
});

import { describe, expect, it } from '@jest/globals';
import { measurementAsMarkdown } from './measurement.js';

describe('measurementAsMarkdown', () => {
  it('renders a section with a heading and a table', () => {
    const text = measurementAsMarkdown({
      title: 'Orders',
      conditions: 'in turns',
      columns: ['connections', 'orders/s'],
      rows: [[16, 2100]],
      goals: [{ goal: 'at least 2,000', measured: '2100', met: true }],
    });

    expect(text).toBe(
      '\n## Orders\n\nin turns\n\n| connections | orders/s |\n| --- | --- |\n| 16 | 2100 |\n\n- met: at least 2,000 (2100)',
    );
  });
});

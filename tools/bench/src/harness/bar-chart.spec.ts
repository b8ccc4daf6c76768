import { describe, expect, it } from '@jest/globals';
import { barChart } from './bar-chart.js';

describe('barChart', () => {
  const rows = [
    [1, 'a <b> & c', '50 (25–100)'],
    [1, 'the baseline', ''],
    [16, 'no range', 25],
  ];
  const svg = barChart(
    { title: '', conditions: '', columns: ['connections', 'service', 'orders/s'], rows, goals: [] },
    { name: 'orders', title: 'Orders/s', column: 'orders/s', labelColumns: 2 },
  );

  it('draws the medians and ranges to the scale of the largest value, and skips empty cells', () => {
    expect([...svg.matchAll(/width="(\d+)" height="18"/g)].map(([, width]) => width)).toEqual(['160', '80']);
    expect(svg).toMatch(/M470 \d+H710/);
  });

  it('escapes the labels', () => {
    expect(svg).toContain('>1: a &lt;b> &amp; c<');
  });
});

import { describe, expect, it } from '@jest/globals';
import { shopSettings } from './shop-settings.js';

describe("the store's start options --currency and --no-restock", () => {
  it('are passed to the processes as settings', () => {
    expect(shopSettings({ currency: 'JPY', restock: false })).toEqual({ CURRENCY: 'JPY', RESTOCK: 'off' });
  });

  it('override no setting when they are omitted', () => {
    expect(shopSettings({})).toEqual({});
  });

  it('reject an unknown currency before anything starts', () => {
    expect(() => shopSettings({ currency: 'EURO' })).toThrow(/"EURO".*ISO 4217.*Nothing was started/);
  });
});

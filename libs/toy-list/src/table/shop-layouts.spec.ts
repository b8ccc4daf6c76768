import { describe, expect, it } from '@jest/globals';
import { messageOf, toysOf } from '../testing/read-list.js';

const exports = {
  WooCommerce: ['ID;Type;SKU;Name;Published;Stock;Regular price', '7;simple;70;Top;1;3;2', '9;simple;90;Drum;1;0;5'],
  Shopify: ['Handle;Title;Variant Inventory Qty;Variant Price', 'top;Top;3;2', 'drum;Drum;0;5'],
  Wix: ['handleId;fieldType;name;price;inventory', 'a;Product;Top;2;3', 'b;Product;Drum;5;0'],
  Loyverse: ['Handle;SKU;Name;Price [Mall];In stock [Mall]', 'top;70;Top;2;3', 'drum;90;Drum;5;0'],
  Square: ['Token;Item Name;Price;Current Quantity Mall', 'a;Top;2;3', 'b;Drum;5;0'],
  'hand-made': ['Name;Stock;Price', 'Top;3;2', 'Drum;0;5'],
} as const;
type Shop = keyof typeof exports;

/** `values` has the cells of the two rows, separated by `|`. */
function listWith(shop: Shop, header: string, values: string): string {
  const cells = [`"${header.replaceAll('"', '""')}"`, ...values.split('|')];
  return exports[shop].map((line, offset) => `${line};${cells[offset]}`).join('\n');
}

describe('a column in the export of a shop system', () => {
  describe.each<[Shop, string, string]>([
    ['WooCommerce', 'Upsells', 'id:9|'],
    ['WooCommerce', 'Cross-sells', '90|'],
    ['WooCommerce', 'Purchase note', 'Private|'],
    ['WooCommerce', 'Meta: _seo_score', '60|90'],
    ['WooCommerce', 'Meta: _reading_time', '4|9'],
    ['WooCommerce', 'Kundenrezensionen erlauben?', '1|0'],
    ['WooCommerce', 'Cantidad de bajo inventario', '2|'],
    ['WooCommerce', '¿Existencias?', '1|0'],
    ['Shopify', 'Continue selling when out of stock', 'DENY|CONTINUE'],
    ['Shopify', 'Vendor', 'Drum|'],
    ['Shopify', 'Pieces (product.metafields.custom.pieces)', '24|500'],
    ['Wix', 'customTextCharLimit1', '500|'],
    ['Wix', 'customTextMandatory2', 'true|false'],
    ['Wix', 'additionalInfoTitle1', 'Available|'],
    ['Wix', 'ribbon', '20%|'],
    ['Wix', 'strikethroughPrice', '3.50|'],
    ['Wix', 'preOrderEnabled', 'FALSE|TRUE'],
    ['Wix', 'modifierCharLimit1', '40|'],
    ['Loyverse', 'Modifier - "Gift wrap"', 'Y|N'],
    ['Loyverse', 'Tax - "Reduced price" (7%)', 'Y|N'],
    ['Loyverse', 'SKU of included item', '90|'],
    ['Loyverse', 'Quantity of included item', '2.000|'],
    ['Loyverse', 'Use production', 'Y|N'],
    ['Square', 'Modifier Set Gift wrap', 'Y|N'],
  ])('that cannot decide what is sold: %s, %s', (shop, header, values) => {
    it.each([header, header.toUpperCase()])('does not stop the import as %s', (spelling) => {
      expect(toysOf(listWith(shop, spelling, values))).toEqual(['Top 3 200', 'Drum 0 500']);
    });
  });

  it.each<[Shop, string, string]>([
    ['WooCommerce', 'Sale price', '1.50|'],
    ['WooCommerce', 'Meta: _discontinued', 'no|yes'],
    ['WooCommerce', 'Depot', '14|3'],
    ['Shopify', 'Price / Canada', '3|6'],
    ['Shopify', 'Included / Canada', 'true|false'],
    ['Shopify', 'Hidden (product.metafields.custom.hidden)', '|true'],
    ['Wix', 'surcharge', '1|'],
    ['Wix', 'discountValue', '10|0'],
    ['Loyverse', 'In stock [Pier]', '4|2'],
    ['Loyverse', 'Price [Pier]', '3|6'],
    ['hand-made', 'Use production', 'Y|N'],
  ])('stops the import if it may decide what is sold: %s, %s', (shop, header, values) => {
    expect(messageOf(listWith(shop, header, values))).toContain(`the column "${header}"`);
  });

  it('does not withhold the offer of --default-quantity if it cannot be the stock', () => {
    const list =
      'handleId,fieldType,name,price,inventory,customTextCharLimit1\na,Product,Top,2,InStock,500\nb,Product,Drum,5,OutOfStock,';

    expect(messageOf(list)).toContain('--default-quantity 10');
  });
});

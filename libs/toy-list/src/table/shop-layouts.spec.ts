import { describe, expect, it } from '@jest/globals';
import { messageOf, toysOf } from '../testing/read-list.js';

const exports = {
  WooCommerce: ['ID;Type;SKU;Name;Published;Stock;Regular price', '7;simple;70;Top;1;3;2', '9;simple;90;Drum;1;0;5'],
  Shopify: ['Handle;Title;Variant Inventory Qty;Variant Price', 'top;Top;3;2', 'drum;Drum;0;5'],
  Wix: ['handleId;fieldType;name;price;inventory', 'a;Product;Top;2;3', 'b;Product;Drum;5;0'],
  Loyverse: ['Handle;SKU;Name;Price [Mall];In stock [Mall]', 'top;70;Top;2;3', 'drum;90;Drum;5;0'],
  Square: ['Token;Item Name;Price;Current Quantity Mall', 'a;Top;2;3', 'b;Drum;5;0'],
  Squarespace: ['Product ID [Non Editable];Title;Price;Stock', 'a;Top;2;3', 'b;Drum;5;0'],
  BigCommerce: ['Item;Name;Brand ID;Price;Current Stock', 'Product;Top;35;2;3', 'Product;Drum;38;5;0'],
  Magento: ['sku;name;product_online;price;qty', 'T;Top;1;2;3', 'D;Drum;1;5;0'],
  PrestaShop: ['Product ID;Active (0/1);Name *;Price tax included;Quantity', '1;1;Top;2;3', '2;1;Drum;5;0'],
  Etsy: ['TITLE;PRICE;CURRENCY_CODE;QUANTITY;VARIATION 1 NAME', 'Top;2;EUR;3;Pieces', 'Drum;5;EUR;0;'],
  Odoo: ['Name;Internal Reference;Sales Price;Quantity On Hand', 'Top;T;2;3', 'Drum;D;5;0'],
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
    ['WooCommerce', 'Meta: _yoast_wpseo_is_cornerstone', '1|'],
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
    ['Square', 'Stockable', 'Y|N'],
    ['Square', 'Auto Add Item to Check', 'Y|N'],
    ['Squarespace', 'Product Page', 'shop|archive'],
    ['BigCommerce', 'Retail Price', '3.00|0.00'],
    ['BigCommerce', 'Show Product Condition', 'TRUE|FALSE'],
    ['BigCommerce', 'Search Keywords', 'drum|'],
    ['BigCommerce', 'MYOB Income Acct', '41000|41000'],
    ['Magento', 'related_skus', 'D|'],
    ['Magento', 'deferred_stock_update', '1|0'],
    ['Magento', 'hide_from_product_page', '/a.jpg|'],
    ['PrestaShop', 'Width', '2|'],
    ['PrestaShop', 'Visibility', 'both|search'],
    ['PrestaShop', 'Delivery time of in-stock products', '2 days|'],
    ['PrestaShop', 'Customizable (0 = No, 1 = Yes)', '1|0'],
    ['PrestaShop', 'Out of stock action', '2|1'],
    ['Etsy', 'VARIATION 1 VALUES', '24,48|'],
    ['Odoo', 'Forecasted Quantity', '1.0|12.0'],
    ['Odoo', 'Can be Purchased', 'True|False'],
  ])('that cannot decide what is sold: %s, %s', (shop, header, values) => {
    it.each([header, header.toUpperCase()])('does not stop the import as %s', (spelling) => {
      expect(toysOf(listWith(shop, spelling, values))).toEqual(['Top 3 200', 'Drum 0 500']);
    });
  });

  it.each<[Shop, string, string]>([
    ['WooCommerce', 'Sale price', '1.50|'],
    ['WooCommerce', 'Meta: _discontinued', 'no|yes'],
    ['WooCommerce', 'Meta: _not_purchasable', 'no|yes'],
    ['WooCommerce', 'Meta: lifecycle', 'current|discontinued'],
    ['WooCommerce', 'Meta: _sign_up_fee', '|2.50'],
    ['WooCommerce', 'Meta: _stock_at_pier', '14|3'],
    ['WooCommerce', 'Depot', '14|3'],
    ['Shopify', 'Pre-order (product.metafields.custom.pre_order)', '|TRUE'],
    ['Shopify', 'Price / Canada', '3|6'],
    ['Shopify', 'Included / Canada', 'true|false'],
    ['Shopify', 'Hidden (product.metafields.custom.hidden)', '|true'],
    ['Wix', 'surcharge', '1|'],
    ['Wix', 'discountValue', '10|0'],
    ['Loyverse', 'In stock [Pier]', '4|2'],
    ['Loyverse', 'Price [Pier]', '3|6'],
    ['Square', 'Sellable', 'Y|N'],
    ['Square', 'Enabled Mall', 'Y|N'],
    ['Square', 'Online Sale Price', '1.50|'],
    ['Square', 'New Quantity Mall', '8|'],
    ['Squarespace', 'Sale Price', '1.50|'],
    ['BigCommerce', 'Sale Price', '1.50|0.00'],
    ['BigCommerce', 'Allow Purchases?', 'Y|N'],
    ['Magento', 'special_price', '1.50|'],
    ['PrestaShop', 'Discount percent', '10|'],
    ['PrestaShop', 'Available for order (0 = No, 1 = Yes)', '1|0'],
    ['Etsy', 'STATE', 'active|draft'],
    ['Odoo', 'Available in POS', 'True|False'],
    ['hand-made', 'Use production', 'Y|N'],
    ['hand-made', 'Retail Price', '3.00|6.00'],
    ['hand-made', 'Warehouse', '2|14'],
    ['hand-made', 'Forecasted Quantity', '2|14'],
  ])('stops the import if it may decide what is sold: %s, %s', (shop, header, values) => {
    expect(messageOf(listWith(shop, header, values))).toContain(`the column "${header}"`);
  });

  it('is checked in a hand-made list that has a type and a regular price, as WooCommerce does', () => {
    const list = 'Name,Type,Stock,Regular price,Description\nTop,wood,3,2,\nDrum,tin,4,5,do not sell';

    expect(messageOf(list)).toContain('the column "Description"');
  });

  it('does not withhold the offer of --default-quantity if it cannot be the stock', () => {
    const list =
      'handleId,fieldType,name,price,inventory,customTextCharLimit1\na,Product,Top,2,InStock,500\nb,Product,Drum,5,OutOfStock,';

    expect(messageOf(list)).toContain('--default-quantity 10');
  });
});

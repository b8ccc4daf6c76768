import { describe, expect, it } from '@jest/globals';
import { messageOf, readingOf, toysOf } from '../testing/read-list.js';

describe('the import of product CSV files exported by shop systems', () => {
  it.each<[string, string]>([
    [
      'Shopify',
      'Handle,Title,Type,Published,Option1 Name,Option1 Value,Variant Inventory Qty,Variant Price,Image Src,Status\n' +
        'train,Train,Trains,TRUE,Title,Default Title,12,24.90,a.png,active\n' +
        'kite,Kite,Outdoor,TRUE,Colour,red,5,9.50,b.png,active\nkite,,,,,blue,7,9.50,c.png,\nkite,,,,,,,,d.png,\n' +
        'draft,Owl,Trains,TRUE,Colour,red,5,9.50,,draft\ndraft,,,,,blue,7,9.50,,\n',
    ],
    [
      'Shopify with its newer names',
      'Title,URL handle,Status,Option1 name,Option1 value,Price,Inventory quantity\n' +
        'Train,train,Active,Title,Default Title,24.90,12\nKite,kite,Active,Colour,red,9.50,5\n,kite,,,blue,9.50,7\n',
    ],
    [
      'WooCommerce',
      'ID,Type,Name,Published,In stock?,Stock,Sale price,Regular price,Parent,Attribute 1 value(s)\n' +
        '1,simple,Train,1,1,12,,24.90,,wood\n2,variable,Kite,1,1,,,,,"red, blue"\n' +
        '3,variation,Kite (red),1,1,5,,9.50,id:2,red\n4,variation,Kite,1,1,7,,9.50,id:2,blue\n5,simple,Owl,0,1,1,,1,,\n',
    ],
    [
      'Wix',
      'handleId,fieldType,name,price,surcharge,visible,discountMode,discountValue,inventory,productOptionDescription1\n' +
        'a,Product,Train,24.9,,true,PERCENT,0,12,\nb,Product,Kite,9.5,,true,PERCENT,0,InStock,red;blue\n' +
        'b,Variant,,,0,,,,5,red\nb,Variant,,,0,,,,7,blue\n',
    ],
    [
      'Wix in its newer format',
      'handle,fieldType,name,price,inventory,productOptionChoices1\n' +
        'a,PRODUCT,Train,24.9,12,\nb,PRODUCT,Kite,,,red;blue\nb,VARIANT,,9.5,5,red\nb,VARIANT,,9.5,7,blue\nb,MEDIA,,,,\n',
    ],
    [
      'Squarespace',
      'Product ID [Non Editable],Title,Option Name 1,Option Value 1,Price,Sale Price,On Sale,Stock,Visible\n' +
        '1,Train,,,24.90,0.00,No,12,Yes\n2,Kite,Colour,red,9.50,0.00,No,5,Yes\n,,,blue,9.50,0.00,No,7,\n',
    ],
    [
      'Square',
      'Token,Item Name,Variation Name,Price,Current Quantity Main Street\nx,Train,Regular,24.90,12\ny,Kite,red,9.50,5\ny,Kite,blue,9.50,7\n',
    ],
  ])('reads products and their variants from an export of %s', (_shop, list) => {
    expect(toysOf(list)).toEqual(['Train 12 2490', 'Kite (red) 5 950', 'Kite (blue) 7 950']);
  });

  it.each([
    ['PrestaShop', 'Product ID,Name,Price (tax excl.),Price (tax incl.),Quantity\n1,Train,20.92,24.90,12\n'],
    ['Magento', 'sku,product_type,name,price,special_price,qty\nT-1,simple,Train,24.90,,12.0000\n'],
    ['Etsy', 'TITLE,DESCRIPTION,PRICE,CURRENCY_CODE,QUANTITY\nTrain,Beech,24.90,EUR,12\n'],
    ['German WooCommerce', 'ID,Typ,Name,Veröffentlicht,Lager,Regulärer Preis\n1,simple,Train,1,12,"24,90"\n'],
  ])('reads a simple product from an export of %s', (_shop, list) => {
    expect(toysOf(list)).toEqual(['Train 12 2490']);
  });

  it.each<[string, string]>([
    [
      'WooCommerce',
      'Name,Published,Visibility in catalog,Stock,Regular price\nTop,1,search,3,2\nA,1,hidden,1,1\nB,-1,visible,1,1\n',
    ],
    ['German WooCommerce', 'Name,Veröffentlicht,Lager,Regulärer Preis\nTop,1,3,2\nA,-1,1,1\nB,0,1,1\n'],
    ['French WooCommerce', 'Nom,Publié,Stock,Tarif régulier\nTop,1,3,2\nA,-1,1,1\n'],
    ['Spanish WooCommerce', 'Nombre,Publicado,Inventario,Precio normal\nTop,1,3,2\nA,-1,1,1\n'],
    ['Dutch WooCommerce', 'Naam,Gepubliceerd,Voorraad,Reguliere prijs\nTop,1,3,2\nA,-1,1,1\n'],
    ['Polish WooCommerce', 'Nazwa,Opublikowano,Stan magazynowy,Cena regularna\nTop,1,3,2\nA,-1,1,1\n'],
    ['Japanese WooCommerce', '名前,公開済み,在庫,標準価格\nTop,1,3,2\nA,-1,1,1\n'],
    [
      'Shopify',
      'Title,Published,Variant Inventory Qty,Variant Price,Status\nTop,true,3,2,active\nA,false,1,1,active\n',
    ],
    [
      'Square',
      'Item Name,Square Online Item Visibility,Archived,Price,Current Quantity Mall\nTop,visible,N,2,3\nA,hidden,N,1,1\nB,visible,Y,1,1\n',
    ],
    [
      'Magento',
      'store_view_code,product_type,name,product_online,price,qty\n,simple,Top,1,2,3\nde,simple,Kreisel,1,,\n,simple,A,2,1,1\n,grouped,B,1,,0\n,bundle,C,1,5,0\n',
    ],
    [
      'BigCommerce',
      'Item,Name,Current Stock,Price,Sale Price,Is Visible\nProduct,Top,3,2,0.00,TRUE\nImage,,,,,\nProduct,A,1,1,0.00,FALSE\n',
    ],
    [
      'Loyverse',
      'Handle,Name,Available for sale [Mall],Price [Mall],In stock [Mall]\nt,Top,Y,2.00,3.000\na,A,N,1.00,1.000\n',
    ],
    [
      'Odoo',
      'Name,Sales Price,Cost,Quantity On Hand,Active,Can be Sold\nTop,2,1,3.00,True,True\nA,1,1,1.00,True,False\n',
    ],
    ['PrestaShop', 'Name,Price (tax excl.),Price (tax incl.),Quantity,Status\nTop,1.68,2,3,1\nA,1,1,1,0\n'],
    ["a list with the store's own headers", 'name,quantity,price,Status\nTop,3,2,active\nA,1,1,draft\n'],
  ])('skips the products that are not for sale in an export of %s', (_shop, list) => {
    expect(toysOf(list)).toEqual(['Top 3 200']);
  });

  it('imports only published products, even if the Published column holds decimals such as 1.0 and 0.0', () => {
    expect(toysOf('Name,Published,Stock,Price\nTop,1.0,3,2\nA,-1.0,1,1\nB,0.0,1,1\nC,−1,1,1\n')).toEqual(['Top 3 200']);
  });

  it('reports a nameless row of totals instead of importing it as a variant of the last product', () => {
    const list = 'Title,Option1 Value,Stock,Price\nTop,oak,3,2\n,ash,4,2\n,,7,\n';

    expect(messageOf(list)).toContain('line 4: ",7," looks like the total');
  });

  it('imports a last variant whose handle is a word for "total"', () => {
    const list = 'Handle,Title,Option1 Value,Stock,Price\nsoma,Soma,Large,3,9\nsoma,,Regular,2,12';

    expect(toysOf(list)).toEqual(['Soma (Large) 3 900', 'Soma 2 1200']);
  });

  it('reports a row that is labelled as the total in another column, even if it includes skipped drafts', () => {
    const list = 'ID,Type,Name,Published,Stock,Price\n1,simple,Top,1,3,2\n2,simple,Owl,-1,1,1\n3,variable,Kite,1,,\n';

    expect(messageOf(`${list}Total,,,,4,3`)).toContain('line 5: ",4,3" looks like the total');
  });

  it('reports a variant whose parent product is not in the file', () => {
    const { adjusted } = readingOf('ID,Type,Name,Stock,Price,Parent\n9,variation,Drum - big,2,5,id:7\n');

    expect(adjusted).toEqual([{ line: 2, name: 'Drum - big', reason: expect.stringContaining('not in the list') }]);
  });

  it('skips the variants of an unpublished product, even if they do not directly follow it and the column headers are in German', () => {
    const list =
      'ID,Typ,Artikelnummer,Name,Veröffentlicht,Lager,Regulärer Preis,Übergeordnet\n' +
      '7.0,variable,,Drum,-1,,,\n8,variable,F,Flute,1,,,\n9,variation,,Drum - big,1,2,5,id:7\n10,variation,,Flute - alto,1,4,6,F\n';

    expect(toysOf(list)).toEqual(['Flute - alto 4 600']);
  });

  it.each([
    [
      'Square',
      'Item Name,Variation Name,Option Value 1,Option Value 2,Price,Current Quantity Mall\nTop,"oak, big",oak,big,2,3\n',
    ],
    [
      'BigCommerce',
      'Item,Name,Options,Current Stock,Price\nProduct,Top,,0,2\nVariant,,Type=Swatch|Name=Wood|Value=oakType=Radio|Name=Size|Value=big,3,\n',
    ],
  ])(
    'names a variant after its product and its attributes, such as size, without repeating any: an export of %s',
    (_shop, list) => {
      expect(toysOf(list)).toEqual(['Top (oak, big) 3 200']);
    },
  );

  it("decodes HTML entities in an export, but not in the store's own format", () => {
    const row = 'Tom&#39;s R&amp;D caf&eacute; &copy,2,3\n';

    expect(toysOf(`TITLE,QUANTITY,PRICE\n${row}`)).toEqual(["Tom's R&D café &copy 2 300"]);
    expect(toysOf(`name,quantity,price\n${row}`)).toEqual(['Tom&#39;s R&amp;D caf&eacute; &copy 2 300']);
  });

  it.each([
    ['Wix', 'name,price,inventory\nTop,2,InStock\nDrum,5,OutOfStock\n'],
    ['WooCommerce', 'Name,In stock?,Stock,Regular price\nTop,1,,2\nDrum,0,,5\n'],
    ['BigCommerce', 'Name,Inventory Tracking,Current Stock,Price\nTop,none,0,2\nDrum,product,0,5\n'],
    ['Shopify', 'Title,Variant Inventory Tracker,Variant Inventory Qty,Variant Price\nTop,,0,2\nDrum,shopify,-4,5\n'],
  ])('requires --default-quantity for a product whose stock is not tracked in an export of %s', (_shop, list) => {
    expect(messageOf(list)).toMatch(/^ {2}line 2: quantity .*\n +--default-quantity 10 /);
    expect(toysOf(list, '--default-quantity 7')).toEqual(['Top 7 200', 'Drum 0 500']);
  });

  it.each([
    ['-2', '', 7],
    ["'-2", '0', 7],
    ['-0.500', '', 7],
    ['3', '-5', 7],
    ['3', '-3', 7],
    ['3', '-1', 2],
    ['3', '', 3],
    ['sold out', '', 0],
  ])(
    'reads the leftover counts "%s" and "%s" of an untracked product as %d with --default-quantity 7',
    (mall, pier, stock) => {
      const list = `Name,Track stock,Price,In stock [Mall],In stock [Pier]\nTop,N,2,${mall},${pier}\nDrum,Y,5,-2,\n`;

      expect(toysOf(list, '--default-quantity 7 --column "quantity=In stock*"')).toEqual([
        `Top ${stock} 200`,
        'Drum 0 500',
      ]);
    },
  );

  it('names --default-quantity if it imports the negative count of an untracked product as 0', () => {
    const { adjusted } = readingOf('Name,Track stock,Price,Stock\nTop,N,2,-2\n');

    expect(adjusted).toMatchObject([{ reason: expect.stringMatching(/imported as 0.*--default-quantity/) }]);
  });

  it.each([
    [
      'German WooCommerce',
      'Name,Lager,Angebotspreis,Regulärer Preis\nTop,3,"1,50",2\nDrum,1,,5\n',
      '--column "sale-price=Angebotspreis"',
    ],
    [
      'renamed WooCommerce',
      'Name,quantity,Sale price,price\nTop,3,1.50,2\nDrum,1,,5\n',
      '--column "sale-price=Sale price"',
    ],
    [
      'Squarespace',
      'Title,Stock,Price,Sale Price,On Sale\nTop,3,2,1.50,Yes\nDrum,1,5,4,No\n',
      '--column "sale-price=Sale Price"',
    ],
    [
      'Wix',
      'name,inventory,price,discountMode,discountValue\nTop,3,2,PERCENT,25\nDrum,1,6,AMOUNT,1\n',
      '--column "discount=discountValue"',
    ],
    [
      'Wix with surcharges',
      'name,inventory,price,surcharge\nTop,3,2,-0.5\nDrum,1,4,1\n',
      '--column "surcharge=surcharge"',
    ],
    [
      "PrestaShop's import format",
      'Name *;Price tax excluded;Wholesale price;Quantity;Unit price\nTop;1.50;1;3;\nDrum;5;2;1;\n',
      '--column "price=Price tax excluded"',
    ],
    [
      'Square with two locations',
      'Item Name,Price,Current Quantity Mall,Current Quantity Pier\nTop,1.50,1,2\nDrum,5,,1\n',
      '--column "quantity=Current Quantity Mall" --column "quantity=Current Quantity Pier"',
    ],
  ])(
    'rejects ambiguous price or stock columns, and succeeds with the --column options that its error message suggests: %s',
    (_shop, list, options) => {
      expect(messageOf(list)).toContain(`      ${options}   (`);
      expect(toysOf(list, options)).toEqual(['Top 3 150', 'Drum 1 500']);
    },
  );
});

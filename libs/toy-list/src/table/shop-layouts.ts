import type { ListHeader } from './list-header.js';
import { suggests } from './column-words.js';

/** The export format of a shop system. Its patterns match a header in folded form, without spaces. */
interface ShopLayout {
  /** A list has this layout if each of these patterns matches one of its headers. */
  readonly marks: readonly RegExp[];
  /** The standard columns that never decide whether a product is sold, at which price or in which quantity. */
  readonly inert: RegExp;
}

/** Builds a pattern that matches a whole header against the alternatives, which white space separates. */
function oneOf(alternatives: string): RegExp {
  return new RegExp(`^(?:${alternatives.trim().split(/\s+/).join('|')})$`, 'u');
}

/** The inert columns that several shop systems have. */
const common = oneOf(`sku gtin.* mpn barcode (?:short)?description categor(?:y|ies) tags seo.+ meta(?:title|keywords)
  (?:product)?(?:weight|length|width|height|depth)(?:\\(.+\\))? optionname\\d`);

const wooCommerce: ShopLayout = {
  marks: [
    oneOf(`regularprice regularerpreis tarifregulier precionormal reguliereprijs cenaregularna 標準価格`),
    oneOf(`published veroffentlicht publie publicado gepubliceerd opublikowan[oy] 公開済み
      (?:instock|isfeatured)\\? visibilityincatalog taxstatus upsells cross-sells meta:.+`),
  ],
  inert: oneOf(`id isfeatured.? datesaleprice.+ tax(?:status|class) lowstockamount
    backordersallowed.? soldindividually.? allowcustomerreviews.?
    purchasenote brands shippingclass images download.+ groupedproducts upsells cross-sells
    externalurl buttontext position costofgoods .*(?:attribut|atribut|eigenschap|atrybut|属性).*
    kundenrezensionen.+ kategorien schlagworter marken hinweiszumkauf gruppierteprodukte zusatzverkaufe cross-sells.+
    etiquettes marques noted.*(?:achat|commande) groupesdeproduits produitssuggeres ventescroisees
    cantidaddebajoinventario categorias etiquetas marcas notadecompra productosagrupados ventas(?:dirigidas|cruzadas)
    meta:(?:yoast|rankmath|aioseo|elementor).+`),
};

const shopify: ShopLayout = {
  marks: [oneOf('(?:url)?handle'), oneOf('title'), oneOf('variant(?:price|inventory.+) option1name inventorytracker')],
  inert: oneOf(`body\\(html\\) vendor (?:standardi[sz]ed|custom)?(?:product)?(?:category|type) collection
    option\\d(?:name|linkedto) (?:variant)?(?:sku|barcodes?|grams|taxable|taxcode|fulfillmentservice|requiresshipping)
    (?:variant)?weight.* variantinventorypolicy continuesellingwhenoutofstock (?:variant)?compare-?atprice.*
    costperitem chargetax unitprice(?:total|base).+ (?:product|variant)?image.* giftcard googleshopping/.+
    packedproduct.+ .*\\.metafields\\.(?:shopify|mm-google|reviews).*`),
};

const wix: ShopLayout = {
  marks: [oneOf('handle(?:id)?'), oneOf('fieldtype')],
  inert: oneOf(`plaindescription productimageurl media(?:alttext)? collection (?:primary)?categoryslugs? ribbon brand
    cost strikethroughprice (?:baseunit|totalunits)(?:measurement)? preorder.+ package.+
    productoption.+ additionalinfo.+ customtext.+ modifier.+`),
};

const loyverse: ShopLayout = {
  marks: [oneOf('handle'), oneOf('trackstock soldbyweight (?:price|instock|availableforsale)\\[.+\\]')],
  inert: oneOf(`soldbyweight option\\dname (?:purchase)?cost supplier useproduction
    (?:sku|quantity)ofincludeditem (?:low|optimal)stock.* (?:modifier|tax)[-–:"].+`),
};

const square: ShopLayout = {
  marks: [oneOf('token'), oneOf('itemname')],
  inert: oneOf(`referencehandle customer-facingname .+categor(?:y|ies) permalink socialmedia.+ itemtype stockable
    (?:shipping|delivery|pickup|self-serveordering)enabled skipdetailscreen.* containsalcohol stockalert.+
    default(?:unitcost|vendor.+) modifierset.+ tax[-–].+ autoadditem.+ preselect.+ unitandprecision`),
};

const squarespace: ShopLayout = {
  marks: [oneOf('(?:product|variant)id\\[noneditable\\]')],
  inert: oneOf('product(?:page|url) hostedimageurls'),
};

const bigCommerce: ShopLayout = {
  marks: [oneOf('item(?:type)?'), oneOf('binpickingnumber productcode/sku brandid showproductcondition.?')],
  inert: oneOf(`(?:cost|retail)price brand.+ lowstock.* binpickingnumber pagetitle .+(?:keywords|description)
    .*shipping.* (?:product)?(?:warranty|taxclass) (?:show)?productcondition.? .*sortorder .*image.* optionset.*
    myob.+ eventdate.+ stopprocessingrules gps.+`),
};

const magento: ShopLayout = {
  marks: [oneOf('sku'), oneOf('attributesetcode productonline storeviewcode')],
  inert: oneOf(`urlkey metadescription .*image.* hidefromproductpage customdesign.* (?:map|msrp).+ useconfig.+
    (?:min|max)cartqty notifyonstockbelow .*qtyincrements deferredstockupdate websiteid
    (?:related|crosssell|upsell)(?:skus|position)`),
};

const prestaShop: ShopLayout = {
  marks: [oneOf('pricetax(?:in|ex)cluded.*'), oneOf('active\\(0/1\\) taxrules?id')],
  inert: oneOf(`(?:categories|tags|acc?essories)\\(.+ taxrules?id (?:wholesale|cost|unit)price onsale.* supplier.*
    manufacturer brand deliverytime.+ minimalquantity lowstocklevel .+email.+ additionalshippingcost (?:text|label)when.+
    showprice.* .*image.+ availableonlineonly.* customizable.* uploadablefiles.* textfields.* (?:actionwhen)?outofstock.*
    virtualproduct.* numberof.+ advancedstockmanagement dependsonstock warehouse`),
};

const etsy: ShopLayout = {
  marks: [oneOf('currencycode'), oneOf('variation1(?:type|name|values)')],
  inert: oneOf('materials variation\\d.+'),
};

const odoo: ShopLayout = {
  marks: [oneOf('salesprice'), oneOf('internalreference forecastedquantity canbesold')],
  inert: oneOf(`forecasted.* incoming outgoing activit.+ #productvariants canbe(?:purchased|expensed) sequence
    (?:customer|vendor|sales|purchase)taxes customerleadtime`),
};

const layouts = [
  wooCommerce,
  shopify,
  wix,
  loyverse,
  square,
  squarespace,
  bigCommerce,
  magento,
  prestaShop,
  etsy,
  odoo,
];

/**
 * Returns the standard columns that cannot decide what is sold, whatever their values look like. Returns undefined if
 * the header is not that of a known shop system.
 */
export function inertColumns({ words }: ListHeader): ReadonlySet<number> | undefined {
  const headers = words.map((word) => word.replaceAll(' ', ''));
  const layout = layouts.find(({ marks }) => marks.every((mark) => headers.some((header) => mark.test(header))));
  if (layout === undefined) return undefined;
  return new Set(headers.keys().filter((at) => [common, layout.inert].some((inert) => inert.test(headers[at] ?? ''))));
}

/** Whether a shop or a plugin has added the field, and its header suggests neither a price nor a stock count. */
export function isCustomDetail(word: string): boolean {
  return /^meta ?:|\.metafields\./.test(word) && !suggests.price.test(word) && !suggests.quantity.test(word);
}

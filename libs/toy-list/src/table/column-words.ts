/*
 * The headers that the reader knows, in folded form. These tables are a convenience: a column that they do not cover is
 * still checked by its values (see `undecided-columns.ts`).
 */

/** The headers that are recognized automatically, by column role. An earlier pattern takes precedence. */
export const headersOf = {
  name: [
    /^name$/,
    /^(?:product |item )?(?:name|title)$/,
    /^(?:product|item|toy)$/,
    /^(?:produkt|artikel)(?:name|bezeichnung)?$/,
    /^bezeichnung$/,
    /^(?:nom|titre|nombre|titulo|nome|naam|productnaam|titel|nazwa|nazwa produktu|nom du produit|名前|商品名|品名)$/,
  ],
  quantity: [
    /^quantity$/,
    /^(?:variant )?inventory (?:qty|quantity)$/,
    /^(?:product |stock |available |current )?(?:quantity|qty)$/,
    /^(?:current )?(?:stock|inventory)(?: level)?$/,
    /^(?:current quantity .+|in stock \[.+\]|(?:quantity )?on hand)$/,
    /^(?:menge|anzahl|bestand|lager|lagerbestand)$/,
    /^(?:quantite|cantidad|existencias|inventario|quantita|voorraad|aantal|ilosc|stan magazynowy|在庫数?|数量)$/,
  ],
  price: [
    /^price$/,
    /^price \(?tax incl.*$/,
    /^(?:variant|product|regular|start|unit|retail) price$/,
    /^(?:preis|regularer preis|verkaufspreis|prix|tarif regulier|precio|precio normal|prezzo)$/,
    /^(?:sales price|selling price|default price|price \[.+\]|prix de vente|precio de venta)$/,
    /^(?:prijs|reguliere prijs|verkoopprijs|cena|cena regularna|価格|販売価格|標準価格)$/,
  ],
  product: [/^(?:url )?handle(?: ?id)?$/, /^token$/, /^product id \[non editable\]$/],
  currency: [/^(?:currency(?: code)?|wahrung|devise|moneda|valuta|waluta|通貨)$/],
  tracking: [/^(?:track stock|inventory tracking|track inventory|(?:variant )?inventory tracker)$/],
  'in-stock': [
    /^(?:in stock\??|is in stock|vorratig\?|en stock ?\?|¿(?:en inventario|existencias)\?|op voorraad\?|w magazynie\?)$/,
  ],
  'on-sale': [/^on sale$/],
  'discount-mode': [/^discount mode$/],
  'store-view': [/^store view code$/],
} as const satisfies Record<string, readonly RegExp[]>;

export const kindHeader = /^(?:field type|(?:product |item )?type|item|typ|tipo|rodzaj|soort|タイプ)$/;
export const optionHeader = /^(?:option ?\d value|option value \d|variant values|options)$/;
/**
 * Headers that probably name a variant's option, such as its colour. Such a column is suggested to the user, but is
 * read only if an import option selects it.
 */
export const optionLikeHeader =
  /^(?:varia|option|opci|opcj)\p{L}*$|colou?r|couleur|farbe|kleur|kolor|size|taille|talla|maat|色|サイズ/u;
/** The column in which an export from Square repeats the option values of a variant, such as its size. */
export const variantNameHeader = /^variation name$/;
/**
 * Headers of columns that hold the option value on a variant's row, and the list of all values on its product's row.
 */
export const choiceHeader =
  /^(?:product option (?:description|choices) ?\d|(?=.*(?:attribut|atribut|eigenschap|atrybut|属性))(?=.*(?:val|wert|waarde|wartos|値)).*)$/;
/** A WooCommerce variation refers to its product by the value in one of these columns. */
export const keyHeader = /^(?:id|identyfikator|sku|ugs|artikelnummer)$/;
/** Headers of columns that identify a row or a product. */
export const identifierHeader =
  /(?<![a-z])(?:id|identyfikator|sku|ugs|handle|code|ref|reference|nr|number)(?![a-z])|nummer|コード|番号/;
/** Headers of columns that name the parent of a row, provided that their values identify other rows. */
export const parentHeader =
  /^(?!.*[ck]ategor).*(?:parent|variant of|master|eltern|vater|ubergeordnet|hauptartikel|padre|hoofd|nadrzedn|親)/;
export const locationStockHeader = /^(?:current quantity .+|in stock \[.+\])$/;

/** Headers of columns that state whether a product is for sale. */
export const statusHeader =
  /^(?:(?:product )?status|published(?: on online store)?|(?:is |product )?(?:visible|active|published|enabled)|visibility(?: in catalog)?|active \(0\/1\)|product online|square online item visibility|available for sale(?: \[.+\])?|can be sold|for sale|veroffentlicht|sichtbarkeit im katalog|publie|visibilite dans le catalogue|publicado|visibilidad en el catalogo|gepubliceerd|zichtbaarheid in catalogus|opublikowan[oy]|widocznosc w katalogu|公開済み|(?:is )?(?:archived|hidden|disabled|discontinued|deleted|draft))$/;

/** Builds a pattern that matches any of the stems anywhere, and any of the words as a whole word. */
function anyOf(stems: string, words: string): RegExp {
  const alternatives = (list: string): string => list.trim().split(/\s+/).join('|');
  return new RegExp(`${alternatives(stems)}|(?<![a-z])(?:${alternatives(words)})(?![a-z])`, 'u');
}

/** Parts of a header that suggest what an unused column holds. */
export const suggests = {
  hidden: anyOf(
    `archiv hidden disabled discontinu delet inacti inaktiv verborgen versteckt gesperrt masque oculto descatalog
     ukryt wycofan archiw nieaktyw 非公開 非表示 廃番 削除 販売終了 停止`,
    'draft entwurf brouillon borrador hide recalled',
  ),
  status: anyOf(
    `status statut publi veroffentl visib sichtbar zichtbaar widoczn enabled aktiv aktyw sellable te.koop
     for.sale en.vente a.la.venta vendu ステータス 状態 状況 公開 表示 有効 販売可
     状态 上架 статус for.order`,
    'state etat estado stato stav tila durum active actif activo actief attivo online live listed',
  ),
  price: anyOf(
    `price preis prix tarif precio prezzo preco prijs discount rabat remise reduction descuento rebaja oferta sconto
     korting aanbieding promo angebot surcharge 価格 値段 単価 売価 割引 セール 特価`,
    'cena ceny pris pvp sale solde offer',
  ),
  quantity: anyOf(
    `stock quantit inventor inventar bestand lager menge anzahl cantidad existencia almacen voorraad aantal magazijn
     magazyn ilosc warehouse entrepot on.hand 在庫 数量 個数 倉庫`,
    'qty qte qoh stan available units',
  ),
  /** Settings and amounts that never decide what is sold, even though their header mentions a price, stock or status. */
  setting: anyOf(
    `tax.status steuerstatus de.la.tva estado.del.impuesto (?:btw|belasting).?status status.podatku 税ステータス
     attribut atribut eigenschap atrybut 属性 review shipping versand livraison verzend wysylk 配送 送料 順 google
     use.config policy increment decimal manage.stock gift.message included.item out.of.stock.qty notify msrp
     low.stock stock.alert optimal.stock reorder threshold geringe stock.faible lage.voorraad niski.stan 僅少
     mindest minimum minimal minimo maximum stock.(?:number|code|keeping|location) lager(?:ort|platz|nummer)
     compare.at einkauf inkoop d.achat de.compra zakup wholesale 原価 仕入 unit.price.(?:total|base) display.actual
     datum fecha 日付 日時 開始 終了日`,
    'min max rrp uvp map cost cout coste costo kosten kostprijs koszt date data',
  ),
  /** Identifiers, measures, dates, descriptions and flags that do not decide what is sold. */
  descriptive: anyOf(
    `barcode barre barras kreskow referen nummer numero コード 番号
     weight gewicht poids length lange longueur longitud lengte dlugosc width breite largeur anchura breedte szerokosc
     height hauteur altura hoogte wysokosc depth tiefe profond diepte glebokosc dimension volum 重 長さ 幅 高さ 奥行 サイズ
     created updated descri beschr omschrijving opis 説明 image imagen afbeelding 画像 年齢
     position posicion positie pozycja 位置 categor kategor カテゴリ taxable steuer impuesto belasting podatk 税率 税区分 課税
     featured favorite hervorgehoben mis.en.avant destacado uitgelicht polecany wyroznion 注目 gift.card
     bewertung valoracion resena beoordeling opini レビュー rating individu einzeln pojedynczo 個別
     backorder lieferruckst en.rupture nabestelling download telecharg descarga pobier pobran ダウンロード`,
    `id ids identyfikator handle token sku ugs ean ean13 upc gtin isbn jan mpn plu ref nr no lp code codigo kod number
     grams peso waga hohe ancho size taille talla maat rozmiar kg g cm mm lbs oz year jahr annee ano jaar rok
     age ages alter edad leeftijd wiek url seo tags option options tax vat tva iva btw mwst avis sort`,
  ),
} as const;

/** Matches a legend in a header, such as `(0 = No, 1 = Yes)` or `yes/no`, which says nothing about the column. */
export const legend = /\(\d ?=.*|yes ?\/ ?no|si ?\/ ?no/;
export const withoutTax = anyOf('excl netto 税抜 税別 sin.iva', 'ht net');
export const withTax = anyOf('incl brutto 税込 con.iva', 'ttc gross');
export const discountHeader = anyOf(
  'discount(?!ed|.price) rabat remise reduction descuento sconto korting 割引(?!価格)',
  'off',
);
export const salePriceHeader = anyOf(
  'promo special angebot aanbieding actie oferta discounted セール 特価',
  'sale offer solde',
);
/** Headers of columns with the former price, which a shop shows crossed out. */
export const formerPriceHeader = anyOf(
  'compar regular origin previous streich vergleich barre anterior 定価',
  'list old was before',
);
export const negatedHeader = /(?<![a-z])(?:not?|non|nicht|niet|nie)(?![a-z])|(?<![a-z])(?:un|in|de[as]|nie)[a-z]{4}/;
export const percentHeader = /%|percent|prozent|pourcent|porcent|procent|率/;

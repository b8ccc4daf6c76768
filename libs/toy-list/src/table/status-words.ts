import { suggests } from './column-words.js';
import { folded } from '../cells/folded.js';

const setOf = (list: string): ReadonlySet<string> => new Set(list.split(/\s*[|\n]\s*/).map(folded));

const yes =
  setOf(`1|true|yes|y|x|on|ja|j|wahr|waar|oui|o|vrai|sí|s|sim|verdadero|vero|tak|t|prawda|はい|○|〇|有|あり|可|✓|✔|✅
  kyllä|ano|igen|evet|да|是`);
const no =
  setOf(`0|false|no|n|off|none|nein|nee|nej|falsch|onwaar|non|faux|não|falso|nie|f|fałsz|いいえ|×|無|なし|不可|✗|❌
  nei|ei|ne|nem|hayır|нет|否`);

const forSale = setOf(`active|published|publish|visible|enabled|live|online|public|available|for sale
  catalog|search|catalog, search|always|aktiv|veröffentlicht|sichtbar|actif|publié|en vente|en ligne
  activo|publicado|disponible|actief|gepubliceerd|zichtbaar|te koop|aktywny|opublikowany|widoczny|dostępny
  公開|公開中|販売中|表示|有効`);
const notForSale = setOf(`-1|draft|archived|hidden|private|disabled|inactive|unavailable|unpublished|unlisted|pending
  discontinued|deleted|recalled|retired|offline|not for sale|not visible|do not sell
  entwurf|archiviert|versteckt|verborgen|inaktiv|deaktiviert|gesperrt|ausgelistet
  brouillon|archivé|masqué|caché|inactif|désactivé|retiré|hors ligne|indisponible
  borrador|archivado|oculto|inactivo|desactivado|descatalogado|retirado|bozza|nascosto|archiviato|rascunho
  utkast|kladde|luonnos|koncept|taslak|черновик|草稿|下架|niet verkopen|ne pas vendre|nicht verkaufen|no vender
  concept|gearchiveerd|inactief|uitgeschakeld|vervallen|szkic|ukryty|nieaktywny|wycofany|archiwalny|niedostępny
  下書き|非公開|非表示|無効|販売終了|販売停止|廃番|アーカイブ`);

/** Tools such as pandas write a column of whole numbers as `1.0`, and some spreadsheets use a typographic minus. */
function plain(value: string): string {
  return /^[-−]?\d(?:[.,]0+)?$/.test(value) ? value.replace('−', '-').replace(/[.,]0+$/, '') : value;
}

/** Reads a normalized cell as yes or no. Returns undefined for any other text. */
export function flagOf(value: string): boolean | undefined {
  return yes.has(plain(value)) ? true : no.has(plain(value)) ? false : undefined;
}

/** Returns whether a normalized word such as `active` or `draft` means "for sale", or undefined for any other text. */
export function statusOf(value: string): boolean | undefined {
  return forSale.has(value) ? true : notForSale.has(plain(value)) ? false : undefined;
}

/**
 * Returns whether a normalized cell of a status column means "for sale", or undefined if the value is unknown.
 *
 * @param word the normalized header. In a column such as "Archived", yes means that the product is not for sale.
 */
export function isForSale(value: string, word: string): boolean | undefined {
  // 2 means "disabled" in Magento and "pending review" in WooCommerce.
  if (plain(value) === '2' && (word === 'product online' || word === 'published')) return false;
  // PrestaShop shows such a product both in the catalog and in search results.
  if (value === 'both' && word === 'visibility') return true;
  const flag = flagOf(value);
  if (!suggests.hidden.test(word)) return flag ?? statusOf(value);
  if (value === '') return true;
  return flag === undefined ? statusOf(value) : !flag;
}

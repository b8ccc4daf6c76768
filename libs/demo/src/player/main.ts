import { byId, part } from '../picture/page-elements.js';
import { fetchFromLab, fetchFromServer } from './lesson-source.js';
import { Player } from './player.js';
import { offerFiles, playServed } from './recording-page.js';
import { RulesPage } from './rules-page.js';

const page = location.pathname.endsWith('/rules') ? 'rules' : 'play';
const isAlone = document.body.dataset['served'] === 'alone';
const player = new Player();

part(document, `nav [href="${page}"]`).setAttribute('aria-current', 'page');
if (page === 'rules') await new RulesPage(player, isAlone ? fetchFromServer : fetchFromLab).start();
else {
  byId('recording').hidden = false;
  offerFiles(player);
  if (isAlone) await playServed(player);
}

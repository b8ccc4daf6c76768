import type { ClusterView } from '@toystore/contracts';
import { BreakageList } from './breakage-list.js';
import { CachePanel } from './cache-panel.js';
import { ClusterStory } from './cluster-story.js';
import { CutPanel } from './cut-panel.js';
import { ExplanationPanel } from './explanation-panel.js';
import { FrontendCards } from './frontend-cards.js';
import { HappeningsList } from './happenings-list.js';
import { listenForKeys } from './keyboard.js';
import { findLabAccess, watchForAnotherAccess } from '../control/lab-access.js';
import { fetchCluster } from './lab-api.js';
import {
  sendCommand,
  command,
  describeCommandResult,
  fetchBreakages,
  type LabAccess,
  describeActionResult,
  type ProcessCommand,
} from '../control/lab-control.js';
import { LabWatch } from './lab-watch.js';
import { MemberCards } from './member-cards.js';
import { byId, showText } from '../picture/page-elements.js';
import type { OnCommand } from './process-buttons.js';
import { TracePanel } from './trace-panel.js';
import { TourPanel } from './tour-panel.js';
import { TrafficPanel } from './traffic-panel.js';
import { leaderLine } from './words.js';

const pollMs = 500;

watchForAnotherAccess();
const access = await findLabAccess();
const happenings = new HappeningsList(byId('happenings'), byId('latest'));
const lab = access && new LabWatch(access, showLabReach);
const onCommand =
  access &&
  (async (kind: ProcessCommand, name: string): Promise<void> => {
    const response = await command(access, kind, name);
    const tone = response.kind === 'done' ? 'plain' : 'warn';
    happenings.add([{ tone, text: describeCommandResult(kind, name, response) }], new Date());
    await lab?.refresh();
  });
document.body.dataset['commands'] = access ? 'here' : 'elsewhere';

const replicas = new MemberCards(byId('replicas'), onCommand);
const overview = new MemberCards(byId('overview-replicas'), undefined);
const catalog = new MemberCards(byId('catalog'), onCommand);
const explanation = new ExplanationPanel(
  {
    toy: byId<HTMLSelectElement>('toy'),
    ask: byId<HTMLButtonElement>('ask'),
    asked: byId('asked'),
    why: byId('why'),
    version: byId('held-version'),
    past: byId('past-requests'),
  },
  (name) => cache.mark(name),
);
const cache = new CachePanel(
  { lease: byId('lease'), slots: byId('slots'), rest: byId('slots-rest'), figures: byId('cache-figures') },
  (name) => explanation.pick(name),
);
const story = new ClusterStory();
let isReached = true;
let isWatching = false;

async function refresh(): Promise<void> {
  const view = await fetchCluster();
  if (view === undefined) showFrontendUnreachable();
  else {
    show(view);
    await explanation.refresh();
  }
}

function show(view: ClusterView): void {
  const at = new Date();
  if (!isReached) happenings.add([{ tone: 'good', text: `${view.frontend} responds again.` }], at);
  happenings.add(story.next(view), at);
  showText(byId('leader'), leaderLine(view));
  replicas.show(view.replicas);
  overview.show(view.replicas);
  catalog.show(view.catalog);
  cache.show(view.cache);
  showFreshness('live', `Live, as ${view.frontend} sees it`);
  isReached = true;
}

/** Reports that the frontend is unreachable. The last known state stays on the page, in grey. */
function showFrontendUnreachable(): void {
  if (isReached) happenings.add([{ tone: 'bad', text: 'This frontend does not respond.' }], new Date());
  showFreshness('lost', 'This frontend does not respond; retrying');
  isReached = false;
}

/** Without the lab, the page is a visitor's page with a notice, because whatever the lab has reported is outdated. */
function showLabReach(isLabReached: boolean): void {
  const notice = byId('lab-lost');
  if (notice.hidden === isLabReached) return;
  notice.hidden = isLabReached;
  document.body.dataset['commands'] = isLabReached ? 'here' : 'elsewhere';
  const text = isLabReached ? 'The lab responds again.' : 'The lab does not respond at this address.';
  happenings.add([{ tone: isLabReached ? 'good' : 'warn', text }], new Date());
}

function showFreshness(state: 'live' | 'lost', text: string): void {
  byId('freshness').dataset['state'] = state;
  document.body.dataset['freshness'] = state;
  showText(byId('freshness-text'), text);
}

/** Polls the cluster with one request at a time, and pauses while the page is hidden. */
async function watch(): Promise<void> {
  if (isWatching) return;
  isWatching = true;
  try {
    while (!document.hidden) {
      await refresh();
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
  } catch (error) {
    showFrontendUnreachable();
    throw error;
  } finally {
    isWatching = false;
  }
}

document.addEventListener('visibilitychange', () => {
  if (document.hidden)
    happenings.add([{ tone: 'plain', text: 'Updates are paused while this tab is hidden.' }], new Date());
  else void watch();
});
void watch();
if (access && lab && onCommand) setUpFaultControls({ access, lab, onCommand });

/** Sets up the controls that need the process supervisor: simulated shoppers, frontend buttons and fault injection. */
function setUpFaultControls({
  access,
  lab,
  onCommand,
}: {
  readonly access: LabAccess;
  readonly lab: LabWatch;
  readonly onCommand: OnCommand;
}): void {
  /** Sends a command to the process supervisor and adds its result to the page's event list. */
  const execute = async (title: string, order: object): Promise<void> => {
    const response = await sendCommand<{ readonly name?: string }>(access, order);
    happenings.add(
      [{ tone: response.kind === 'done' ? 'plain' : 'warn', text: describeActionResult(title, response) }],
      new Date(),
    );
    await lab.refresh();
  };
  const traffic = new TrafficPanel((settings) => void lab.refresh(settings));
  const frontends = new FrontendCards(byId('frontends'), onCommand);
  const cuts = new CutPanel((order) =>
    order.kind === 'cut'
      ? execute(`Partition ${order.a} from ${order.b}`, order)
      : execute(`Reconnect ${order.pair.a} and ${order.pair.b}`, order),
  );
  const breakages = new BreakageList(byId('breakages'), byId<HTMLTemplateElement>('breakage'), ({ title, order }) =>
    execute(title, order),
  );
  const trace = new TracePanel(access, (logs) => replicas.showLogs(logs));
  const tour = new TourPanel(access);
  let isFirstView = true;
  lab.start((view) => {
    if (isFirstView) {
      void tour.show();
      void fetchBreakages(access).then((offered) => breakages.show(offered));
    }
    isFirstView = false;
    traffic.show(view.traffic);
    replicas.offerCommands(view.processes);
    catalog.offerCommands(view.processes);
    frontends.show(view.processes);
    cuts.show(view);
    document.body.dataset['log'] = view.isOnServer ? 'on-server' : 'own';
    if (!view.isOnServer) trace.start();
  });
  listenForKeys((key) => {
    if (document.body.dataset['commands'] !== 'here') return false;
    if (key === 's') traffic.toggle();
    else if (key === 't') tour.open();
    else return breakages.press(key);
    return true;
  });
}

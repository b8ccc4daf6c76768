// Cancels a click or tap on a Buy button that the page has moved to where the shopper was aiming, and dispatches
// `misdirected` on that button. The guard compares positions on the screen, so it covers every cause of a movement. The
// shopper's own scrolling, typing and pressing of other controls do not count, and neither does the keyboard.

/** A press within this time of a change was aimed before that change, in ms. */
const reactionMs = 800;
/** A pointer that stays within this distance, or a finger that returns to within it, keeps its aim. */
const restPixelsMax = 24;
/** A press this close to a control is meant for that control. */
const edgePixels = 6;

type Layout = ReadonlyMap<Element, DOMRect>;

interface Point {
  readonly x: number;
  readonly y: number;
}

/** These collections are live, so the browser need not search thousands of cards for each measurement. */
const controls = ['button', 'input', 'textarea', 'a'].map((tag) => document.getElementsByTagName(tag));

let current: Layout = measure();
/** The layouts that the page has recently replaced. */
let recent: { readonly layout: Layout; readonly untilMs: number }[] = [];
/** Where the pointer rests or the finger last tapped, with the control there and the layout when it arrived. */
let aim: { readonly point: Point; readonly control: DOMRect | undefined; layout: Layout } | undefined;

function measure(): Layout {
  const boxes = controls
    .flatMap((list) => [...list])
    .map((control) => [control, control.getBoundingClientRect()] as const);
  return new Map(boxes.filter(([, box]) => box.width > 0));
}

function covers(box: DOMRect | undefined, { x, y }: Point): boolean {
  return box !== undefined && Math.max(box.left - x, x - box.right, box.top - y, y - box.bottom) <= edgePixels;
}

function recordChange(): void {
  const nowMs = performance.now();
  recent = [...recent.filter(({ untilMs }) => untilMs > nowMs - 2 * reactionMs), { layout: current, untilMs: nowMs }];
  current = measure();
}

/** Takes the present layout as the one that the shopper has seen. */
function accept(): void {
  current = measure();
  recent = [];
  if (aim) aim.layout = current;
}

/** The browser also scrolls by itself, but only to keep the visible content in place. */
function acceptIfScrolled(): void {
  const isInPlace = [...current].some(
    ([control, { top, bottom }]) =>
      bottom > 0 && top < innerHeight && Math.abs(control.getBoundingClientRect().top - top) < 1,
  );
  if (!isInPlace) accept();
}

function keepsAim(point: Point): boolean {
  if (aim === undefined) return false;
  return covers(aim.control, point) || Math.hypot(point.x - aim.point.x, point.y - aim.point.y) <= restPixelsMax;
}

function trackAim({ x, y, target }: PointerEvent): void {
  if (keepsAim({ x, y })) return;
  const button = (target as Element).closest('button');
  aim = { point: { x, y }, control: button?.getBoundingClientRect(), layout: current };
}

function isMisdirected(click: MouseEvent, buy: HTMLButtonElement): boolean {
  const hadOtherControl = (layout: Layout): boolean =>
    !covers(layout.get(buy), click) &&
    [...layout].some(([control, box]) => covers(box, click) && !buy.form?.contains(control));
  if (aim && keepsAim(click)) {
    const hasMovedHere = aim.layout.has(buy) && !covers(aim.layout.get(buy), click);
    if (hasMovedHere || hadOtherControl(aim.layout)) return true;
  }
  // A hand that was still on its way was heading for a control, not for the space between controls.
  return recent.some(({ layout, untilMs }) => untilMs > click.timeStamp - reactionMs && hadOtherControl(layout));
}

function guard(click: MouseEvent): void {
  const buy = (click.target as Element).closest<HTMLButtonElement>('.buy:not([aria-disabled="true"])');
  // `detail` is 0 for a key.
  if (buy === null || click.detail === 0) return;
  acceptIfScrolled();
  if (!isMisdirected(click, buy)) return;
  click.preventDefault();
  accept();
  buy.dispatchEvent(new Event('misdirected', { bubbles: true }));
}

new MutationObserver(recordChange).observe(document.body, { subtree: true, childList: true, attributes: true });
addEventListener('pointermove', trackAim);
addEventListener('pointerdown', trackAim);
// A finger that scrolls the page aims at nothing.
addEventListener('pointercancel', () => (aim = undefined));
addEventListener('scroll', acceptIfScrolled);
addEventListener('resize', accept);
addEventListener('input', accept);
addEventListener('click', guard, { capture: true });
// This listener runs after the control's own, so the shopper expects what has just moved.
addEventListener('click', ({ target }) => {
  if ((target as Element).closest('button:not(.buy)')) recent = [];
});

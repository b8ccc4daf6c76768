/**
 * The part of the browser's script that detects a click on a button that a refresh has put under a resting pointer. It
 * compares the click with the layout that the page had when the user last moved the pointer or scrolled.
 */
export const pointerScript = `
// A hand that clicks also moves the mouse a little.
const jitterPxMax = 5;
let pointer;
let pointerDownOn;
// The layout before the first refresh since the user last aimed, with the pointer's position at that time.
let aimedAt;
// The user's own Pause or Resume, until the page shows its result.
let ownToggle;

const contains = (box, { x, y }) => box.left <= x && x < box.right && box.top <= y && y < box.bottom;

function forgetAimIfScrolled() {
  if (aimedAt && Math.abs(scrollY - aimedAt.scrollY) > jitterPxMax) aimedAt = undefined;
}

function changeLayout(change) {
  forgetAimIfScrolled();
  aimedAt ??= {
    pointer,
    alert: byId('stale').getBoundingClientRect(),
    buttons: new Map([...document.querySelectorAll('button')].map((button) => [button.id, { name: button.name, box: button.getBoundingClientRect() }])),
  };
  change();
  // The browser may scroll in response to the change, which must not count as the user's scrolling.
  aimedAt.scrollY = scrollY;
  const toggle = ownToggle && byId(ownToggle.id);
  if (toggle && toggle.name !== ownToggle.name) {
    if (aimedAt.buttons.has(toggle.id)) aimedAt.buttons.get(toggle.id).name = toggle.name;
    ownToggle = undefined;
  }
}

function isMisdirected(click) {
  const { target: button, detail: clicks, pointerType } = click;
  // The keyboard and assistive technology activate a button without a pointer.
  if (clicks === 0 || pointerType === '') return false;
  if (pointerDownOn?.id === button.id && pointerDownOn.name !== button.name) return true;
  forgetAimIfScrolled();
  if (!aimedAt) return false;
  const before = aimedAt.buttons.get(button.id);
  if (before?.name !== button.name || contains(aimedAt.alert, click)) return true;
  const { x, y } = button.getBoundingClientRect();
  return (x !== before.box.x || y !== before.box.y) && !contains(before.box, click);
}

function trackPointer({ type, x, y }) {
  pointer = { x, y };
  if (!aimedAt) return;
  // If the first event is a press, the pointer has rested since the page was loaded.
  if (type === 'pointerdown') aimedAt.pointer ??= pointer;
  if (!aimedAt.pointer || Math.hypot(x - aimedAt.pointer.x, y - aimedAt.pointer.y) > jitterPxMax) aimedAt = undefined;
}

document.addEventListener('pointermove', (event) => {
  if (event.buttons === 0) trackPointer(event);
});
document.addEventListener('pointerdown', (event) => {
  pointerDownOn = { id: event.target.id, name: event.target.name };
  // A finger aims again with each tap.
  if (event.pointerType === 'touch') aimedAt = undefined;
  else trackPointer(event);
});
`;

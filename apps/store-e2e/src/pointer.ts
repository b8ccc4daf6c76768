import type { Locator } from 'playwright-core';

type Press = (options: { readonly atMs: number; readonly clickCount?: number }) => Promise<void>;

/**
 * Returns a function that clicks or taps where the element is now. Each input event has the time `atMs` after this
 * call, so the interval that the page measures does not depend on the speed of the machine.
 */
export async function pointerAt(element: Locator, device: 'mouse' | 'touch' = 'mouse'): Promise<Press> {
  await element.scrollIntoViewIfNeeded();
  const box = await element.boundingBox();
  if (box === null) throw new Error('The element is not visible.');
  const point = { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  const session = await element.page().context().newCDPSession(element.page());
  const startedAtMs = Date.now();
  return async ({ atMs, clickCount = 1 }) => {
    const timestamp = (startedAtMs + atMs) / 1_000;
    if (device === 'touch') {
      // On a slow machine, waiting between the two events would make a long press.
      await Promise.all([
        session.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [point], timestamp }),
        session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [], timestamp }),
      ]);
    } else {
      for (const type of ['mousePressed', 'mouseReleased'] as const)
        await session.send('Input.dispatchMouseEvent', { type, ...point, button: 'left', clickCount, timestamp });
    }
  };
}

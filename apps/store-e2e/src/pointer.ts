import type { Locator, Page } from 'playwright-core';

type Press = (options: { readonly atMs: number; readonly clickCount?: number }) => Promise<void>;

export type Device = 'mouse' | 'touch';

export interface Point {
  readonly x: number;
  readonly y: number;
}

export async function centreOf(element: Locator): Promise<Point> {
  const box = await element.boundingBox();
  if (box === null) throw new Error('The element is not visible.');
  return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
}

/** Returns a function that clicks or taps where the element is now. See {@link pointerOn}. */
export async function pointerAt(element: Locator, device: Device = 'mouse'): Promise<Press> {
  await element.scrollIntoViewIfNeeded();
  return pointerOn(element.page(), await centreOf(element), device);
}

/**
 * Returns a function that clicks or taps a point of the screen. Each input event has the time `atMs` after this call, so
 * the interval that the page measures does not depend on the speed of the machine.
 */
export async function pointerOn(page: Page, point: Point, device: Device): Promise<Press> {
  const session = await page.context().newCDPSession(page);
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

import { randomUUID } from 'node:crypto';
import type { BrowserContext, Locator, Page } from 'playwright-core';
import { type StoreUnderTest, until } from './store-under-test.js';

/** Counts the forms that the page submits, so that a test need not wait to know that a press started no order. */
const countSubmits = `window.submits = 0; addEventListener('submit', () => submits++)`;

/** One tab with the storefront. */
export class ShopTab {
  /** The `Max-Cost` and the `Idempotency-Key` of each order that the tab has sent. */
  readonly sent: { readonly maxCost: string | undefined; readonly key: string | undefined }[] = [];

  private constructor(readonly page: Page) {
    page.on('request', (request) => {
      const { 'max-cost': maxCost, 'idempotency-key': key } = request.headers();
      if (request.method() === 'POST') this.sent.push({ maxCost, key });
    });
  }

  /** @param prepare runs before the page is loaded */
  static async open(
    context: BrowserContext,
    url: string,
    prepare?: (page: Page) => Promise<unknown>,
  ): Promise<ShopTab> {
    const tab = new ShopTab(await context.newPage());
    tab.page.setDefaultTimeout(60_000);
    await tab.page.addInitScript(countSubmits);
    await prepare?.(tab.page);
    await tab.page.goto(url);
    await tab.page.locator('.buy').first().waitFor();
    return tab;
  }

  card(name: string): Locator {
    return this.page.locator(`.toy[data-name="${name}"]`);
  }

  buy(name: string): Locator {
    return this.card(name).locator('.buy');
  }

  /** A button of the notices above the toys. */
  noticeButton(name: string): Locator {
    return this.page.locator('#unconfirmed').getByRole('button', { name });
  }

  submits(): Promise<number> {
    return this.page.evaluate<number>('submits');
  }

  receipts(): Promise<string[]> {
    return this.page.locator('#orders li').allTextContents();
  }

  untilReceipts(count: number): Promise<void> {
    return until(`${count} orders are listed`, async () => (await this.receipts()).length === count);
  }

  /** Resolves when the page has shown the response to a poll that it sent after this call. */
  async polled(): Promise<void> {
    for (let count = 0; count < 2; count++) await this.page.waitForRequest('**/products?page=1');
  }

  /** Responds to the page's polls with the present toys until the returned function is called. */
  async holdPolls(): Promise<() => void> {
    const list = await (await fetch(new URL('products?page=1', this.page.url()))).text();
    let isHeld = true;
    await this.page.route('**/products?page=1', (route) =>
      isHeld ? route.fulfill({ body: list, contentType: 'application/json' }) : route.fallback(),
    );
    return () => (isHeld = false);
  }

  /** Buys a toy over a connection that breaks, either before the store receives the order or before it responds. */
  async buyAndLose(name: string, lost: 'request' | 'response'): Promise<void> {
    await this.page.route(
      '**/orders?*',
      async (route) => {
        if (lost === 'response') await route.fetch();
        await route.abort();
      },
      { times: 1 },
    );
    await this.buy(name).press('Enter');
    await this.noticeButton('Check again').waitFor();
  }

  async lookUp(text: string): Promise<string> {
    await this.page.getByLabel('Order number').fill(text);
    await this.page.keyboard.press('Enter');
    return this.page.locator('#lookup-answer:not([data-tone="plain"])').innerText();
  }
}

export async function stockOf({ store }: StoreUnderTest, name: string): Promise<number> {
  const response = await fetch(`${store.url}/products/${encodeURIComponent(name)}`);
  return ((await response.json()) as { data: { quantity: number } }).data.quantity;
}

export async function setPrice({ store }: StoreUnderTest, name: string, priceCents: number): Promise<void> {
  await store.correctToy({ key: randomUUID(), action: 'set', name, priceCents });
}

export async function removeToy({ store }: StoreUnderTest, name: string): Promise<void> {
  await store.correctToy({ key: randomUUID(), action: 'remove', name });
}

/** Gives each toy a stock of 100 and a price of 9.99, and adds those that the store lacks. */
export async function stockToys({ store }: StoreUnderTest, names: readonly string[]): Promise<void> {
  const list = Buffer.from(['name,quantity,price', ...names.map((name) => `${name},100,9.99`)].join('\n'));
  await store.importToys({ list, apply: true });
}

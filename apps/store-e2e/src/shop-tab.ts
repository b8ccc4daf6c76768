import { randomUUID } from 'node:crypto';
import type { BrowserContext, Locator, Page } from 'playwright-core';
import { type StoreUnderTest, until } from './store-under-test.js';

/** One tab with the storefront. */
export class ShopTab {
  /** Each order request that the tab has sent. */
  readonly sent: { readonly maxCost: string | undefined; readonly key: string | undefined; readonly body: unknown }[] =
    [];
  readonly dialog: Locator;
  readonly placeOrder: Locator;

  constructor(readonly page: Page) {
    this.dialog = page.getByRole('dialog');
    this.placeOrder = this.button('Place order');
    page.on('request', (request) => {
      const { 'max-cost': maxCost, 'idempotency-key': key } = request.headers();
      if (request.method() === 'POST') this.sent.push({ maxCost, key, body: request.postDataJSON() });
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

  /** A button of the dialog. */
  button(name: string): Locator {
    return this.dialog.getByRole('button', { name, exact: true });
  }

  /** The button of an unconfirmed order under "Your orders". */
  get placeIfMissing(): Locator {
    return this.page.locator('#orders').getByRole('button', { name: 'Place it if it is missing' });
  }

  /** The values in the dialog, by their labels. */
  async confirmation(): Promise<Record<string, string | undefined>> {
    await this.dialog.waitFor();
    const [labels, values] = [
      await this.dialog.locator('dt').allInnerTexts(),
      await this.dialog.locator('dd').allInnerTexts(),
    ];
    return Object.fromEntries(labels.map((label, offset) => [label, values[offset]]));
  }

  /** Waits until the dialog's outcome has the text, and returns all of it. */
  outcome(text: string | RegExp): Promise<string> {
    return this.dialog.getByRole('status').filter({ hasText: text }).innerText();
  }

  /** Presses "Place order" as soon as it is enabled. The keyboard cannot be taken for a double click. */
  async confirm(): Promise<void> {
    await this.placeOrder.and(this.page.locator(':enabled')).press('Enter');
  }

  async closeDialog(): Promise<void> {
    await this.page.keyboard.press('Escape');
    await this.dialog.waitFor({ state: 'hidden' });
  }

  /** Presses Buy and "Place order". */
  async order(name: string): Promise<void> {
    await this.buy(name).press('Enter');
    await this.confirm();
  }

  /** Orders a toy, and closes the dialog when the order is placed. */
  async purchase(name: string): Promise<void> {
    await this.order(name);
    await this.outcome('is placed:');
    await this.closeDialog();
  }

  async addNote(name: string, note: string): Promise<void> {
    await this.page.getByLabel(`Add a note for ${name}`).click();
    await this.page.keyboard.insertText(note);
  }

  /** The rows of "Your orders" that have an order number. */
  receipts(): Promise<string[]> {
    return this.page.locator('#orders li:has(.number)').allTextContents();
  }

  /** The other rows of "Your orders". */
  otherRows(): Promise<string[]> {
    return this.page.locator('#orders li:not(:has(.number))').allTextContents();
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

  /** Orders a toy through a proxy that loses the request or the response, and closes the dialog before the retry. */
  async orderAndLose(name: string, lost: 'request' | 'response'): Promise<void> {
    await this.page.route(
      '**/orders',
      async (route) => {
        if (lost === 'response') await route.fetch();
        await route.fulfill({ status: 502, headers: { 'retry-after': '30' } });
      },
      { times: 1 },
    );
    await this.order(name);
    await this.outcome('not confirmed');
    await this.closeDialog();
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

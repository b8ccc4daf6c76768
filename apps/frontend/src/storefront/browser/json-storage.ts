/** Stores JSON in a browser's storage, which may be disabled, full or corrupt. No method throws. */
export class JsonStorage {
  /** @param storage a function, because even reading `window.localStorage` throws if storage is disabled */
  constructor(private readonly storage: () => Storage) {}

  keys(): string[] {
    return this.attempt((storage) => Object.keys(storage)) ?? [];
  }

  read(key: string): unknown {
    return this.attempt((storage): unknown => JSON.parse(storage.getItem(key) ?? 'null'));
  }

  /** Returns whether the value was stored. */
  write(key: string, value: unknown): boolean {
    const isStored = this.attempt((storage) => {
      storage.setItem(key, JSON.stringify(value));
      return true;
    });
    return isStored ?? false;
  }

  remove(key: string): void {
    this.attempt((storage) => storage.removeItem(key));
  }

  private attempt<T>(use: (storage: Storage) => T): T | undefined {
    try {
      return use(this.storage());
    } catch {
      return undefined;
    }
  }
}

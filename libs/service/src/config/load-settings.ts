import { loadSettingsFiles } from '@toystore/contracts/settings';

/**
 * Adds the checkout's settings files to `process.env` immediately, because they decide which modules an application
 * imports. Returns a function for the configuration factory to call, which throws if a file was invalid. The problem
 * is then reported like any other failed start, and not as an uncaught error during an import.
 */
export function loadSettings(checkout: URL): () => void {
  try {
    loadSettingsFiles(checkout);
    return () => undefined;
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

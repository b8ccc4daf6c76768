export { readEnvironmentFile, SettingsFileError } from './environment-file.js';
export { listenerUrl } from './listener-url.js';
export { misspelledSettings } from './misspelled-settings.js';
export { readTextFile } from './read-text-file.js';
export { loadSettingsFiles, settingsFilesIn, withoutSettingsFiles } from './settings-files.js';

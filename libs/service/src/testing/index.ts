export {
  type ConfiguredProcess,
  defaultsOf,
  documentedDefaults,
  type DocumentedSetting,
  documentedSettings,
} from './documented-settings.js';
export { signFor } from './sign-for.js';

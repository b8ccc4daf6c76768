export { labPage } from './lab-page.module.js';

export { LabPageModule } from './lab-page.module.js';

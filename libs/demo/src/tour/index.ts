export { tourOf, tourStep } from './tour-steps.js';

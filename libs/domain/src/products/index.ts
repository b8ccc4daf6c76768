export { productKey, productKeyInPath, productNameIn } from './product-key.js';

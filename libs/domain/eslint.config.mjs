import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['frontend', 'recovery', 'order/index', 'catalog/index'],
    ['order/order-service'],
    ['order/admission', 'order/querying'],
    ['order/batching'],
    ['order/replies'],
    ['catalog/corrections', 'catalog/debits', 'catalog/import', 'catalog/products', 'catalog/restock', 'catalog/sales'],
    ['catalog/opening', 'catalog/prices'],
    ['order/ledger', 'catalog/stock'], // the states that the two logs lead to
    ['leader-role', 'observer', 'price-refusal', 'products', 'upgrade'],
    ['tracing'],
  ]),
];

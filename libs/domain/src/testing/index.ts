export { type Reaction, type Script, ScriptedOrderGroup } from '../frontend/testing/scripted-order-group.js';
export { FakeCatalog } from '../order/testing/fake-catalog.js';

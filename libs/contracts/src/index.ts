export { CatalogAudit, ProductAudit } from './audit/catalog-audit.js';
export { OrderAudit, SoldProduct } from './audit/order-audit.js';
export { KnownFrontend, knownFrontendsMax, SettingsAudit } from './audit/settings-audit.js';
export { addToSoldDigest, digestIdOfSale, emptySoldDigest, type Sale } from './audit/sold-digest.js';
export type { ProblemResponse, Unavailable } from './clients/read-response.js';
export { type CallOptions, CallSender, type Exchanged } from './clients/call-sender.js';
export { readResult, requireSuccess, UpstreamProblemError } from './clients/read-result.js';
export {
  type CatalogAuditResult,
  CatalogClient,
  type CurrencyResult,
  type DebitBatchResult,
  type ListCallOptions,
  type SalesBatchResult,
  type SalesCallOptions,
  type StockListResult,
  type StockResult,
  type LogVersionResult,
  type SessionResult,
  type ToyImportOptions,
  type ToyImportResult,
  type ToyListResult,
} from './clients/catalog-client.js';
export { FaultClient, type FaultResult } from './clients/fault-client.js';
export { type OrderAuditResult, OrderClient, type OrderResult, type OrderToPlace } from './clients/order-client.js';
export {
  type ProductResult,
  type ProductsResult,
  type ProductCallOptions,
  StoreClient,
  type StoreClientOptions,
  type StoreOrder,
  type StoreOrderResult,
} from './clients/store-client.js';
export {
  CachedProductView,
  CacheView,
  ClusterAnswer,
  ClusterView,
  LeaderView,
  type MemberAnswer,
  MemberView,
} from './cluster/cluster-view.js';
export { ExplanationAnswer, ExplanationView, PastRequestsView, type Serving } from './cluster/explanation-view.js';
export { Debit, DebitBatch, type DebitOutcome, DebitResult, DebitResults } from './debits/debit.js';
export { type Fault, type FaultKind, faultKinds, type KillPoint, killPoints } from './faults/fault.js';
export { parseFault } from './faults/parse-fault.js';
export { FaultRequest } from './faults/fault-request.js';
export { FaultReport, PointPassages } from './faults/fault-report.js';
export { LabError, type LabErrorCode } from './lab/lab-error.js';
export { type Capture, decodeCapture, encodeCapture } from './lab/capture.js';
export type { Breakage, LabProcess, LabView } from './lab/lab-view.js';
export {
  type MessageTrace,
  type TracedMessageKind,
  type TracedMessage,
  messageTracePath,
} from './lab/message-trace.js';
export type { TourResult, TourStep } from './lab/tour-view.js';
export {
  type TrafficCheck,
  trafficLimits,
  type TrafficMark,
  type TrafficView,
  type TrafficSettings,
} from './lab/traffic-view.js';
export {
  detailsOf,
  ProductDetails,
  productFields,
  productFieldVersions,
  versionNeededByProducts,
} from './products/product-details.js';
export { parsePriceCents, priceCentsMax, toCents, toDecimal } from './money/price.js';
export {
  describeKeyProblem,
  type IdempotencyKey,
  idempotencyKeySchema,
  otherSpellingOf,
  parseIdempotencyKey,
} from './orders/idempotency-key.js';
export {
  isSameContent,
  KeyedOrder,
  keyedOrderOf,
  OrderContent,
  orderQuantityMax,
  type OrderRequest,
  type OptionalContent,
  optionalContentOf,
  optionalFields,
  versionNeededBy,
} from './orders/order-content.js';
export {
  logVersionFor,
  logVersionMax,
  logVersionMin,
  LogVersionRequest,
  logVersionWithCorrections,
  logVersionWithDeliveries,
} from './orders/log-version.js';
export { maxCostSchema, parseMaxCost } from './orders/max-cost.js';
export { type OrderNumber, parseOrderNumber } from './orders/order-number.js';
export {
  type ComputedField,
  type ComputedFields,
  computedFields,
  computedOf,
  OrderAnswer,
  OrdersPage,
  ordersPerPageMax,
  OrderView,
  publicOrderView,
} from './orders/order-view.js';
export {
  InternalOrderBody,
  OrderPlacedAnswer,
  OrderPlacedView,
  PlaceOrderBody,
  placedView,
} from './orders/place-order.js';
export {
  type NotLeader,
  type OrderOutcome,
  type OrderPlaced,
  type PlaceOrderRefusal,
  type PlaceOrderResult,
  type ProblemToSend,
  writePlacedHeaders,
  writeRefusal,
} from './clients/place-order-result.js';
export { isMissingRoute, noRouteProblem } from './problem/missing-route.js';
export { ErrorSummary, problemDetails, ProblemDetails, type ProblemExtensions } from './problem/problem-details.js';
export { type ProblemCode, problemTypes, problemTypeUri } from './problem/problem-types.js';
export {
  parseProductName,
  type ProductName,
  productNameLengthMax,
  productNameRule,
} from './validation/product-name.js';
export {
  ProductAnswer,
  ProductList,
  productsMax,
  productsPerPage,
  ProductView,
  removedProductsMax,
} from './products/product-view.js';
export {
  fromSpreadsheetText,
  spreadsheetCsvOptions,
  toSpreadsheetName,
  toSpreadsheetText,
} from './products/spreadsheet-text.js';
export {
  chosenSettingsIn,
  defaultShopSettings,
  lastSettingsFile,
  type ShopSettings,
} from './products/shop-settings.js';
export { StoredCurrency, StoreAnswer } from './products/store-view.js';
export { StockItem, StockList, StockView } from './products/stock-view.js';
export {
  type FirstImport,
  firstImportFile,
  RepricedToy,
  type RowRemark,
  ToyImportReport,
  toyListBytesMax,
  toyListColumnsMax,
  type ToyListReading,
  toyListRowsReportedMax,
} from './products/toy-list.js';
export { type ToyListOptionName, toyListOptions, type ToyListOptions } from './products/toy-list-options.js';
export { toyListReadingLines } from './products/toy-list-reading-lines.js';
export { correctedQuantityMax, ToyCorrection, ToyCorrectionReport } from './products/toy-correction.js';
export {
  catalogRoutes,
  explainPath,
  faultRoutes,
  frontendRoutes,
  headerNames,
  labCommandsPath,
  labPagePath,
  orderRoutes,
  ordersAfterPath,
  parseDeadlineMs,
  parsePage,
  productPath,
  productsPagePath,
  publicRoutes,
} from './routes.js';
export { type MaxPrices, maxPricesOf, parseMaxPrices } from './sales/max-prices.js';
export {
  OpenSale,
  OrderForSale,
  type SaleOutcome,
  SaleResult,
  SaleResults,
  SalesBatch,
  salesPerBatchMax,
  SessionRequest,
  SessionView,
  withoutCost,
} from './sales/sale.js';
export type {
  CallSigner,
  CallToSign,
  HttpTransport,
  TransportResponse,
  TransportCall,
  TransportOptions,
} from './transport/http-transport.js';
export {
  CallAbortedError,
  type CallTarget,
  ConnectionFailedError,
  DeadlineExceededError,
  isDefiniteFailure,
  type TransportError,
  UnexpectedAnswerError,
} from './transport/transport-error.js';
export { UndiciTransport, type UndiciTransportOptions } from './transport/undici-transport.js';
export { unreachable } from './unreachable.js';
export { fieldProblemsOf, parseDto, type ParsedDto, parseResponse } from './validation/parse-dto.js';
export {
  FlagProperty,
  FreeTextProperty,
  IntegerProperty,
  ListProperty,
  MessageProperty,
  ProductNameProperty,
} from './validation/property.js';
export { isMessageClass, type MessageClass } from './validation/property-spec.js';
export { FieldProblem } from './validation/field-problem.js';
export { AssignmentStore, type KeepAlive, type ShopperApi } from './clients/assignment-store.js';

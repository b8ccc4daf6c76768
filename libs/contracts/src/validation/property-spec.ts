/** A DTO class that describes a JSON message, such as a request or response body. */
export type MessageClass<T extends object = object> = new () => T;

/**
 * The constraint on one property of a message. Its class-validator rule, API docs and fast check are derived from this.
 */
export type PropertyRule =
  | { readonly kind: 'integer'; readonly min: number; readonly max: number }
  | { readonly kind: 'price' }
  | { readonly kind: 'product-name' }
  | { readonly kind: 'text'; readonly lengthMin: number; readonly lengthMax: number }
  | { readonly kind: 'free-text'; readonly lengthMax: number }
  | { readonly kind: 'hex'; readonly digits: number }
  | { readonly kind: 'one-of'; readonly values: readonly string[] }
  | { readonly kind: 'flag' }
  | { readonly kind: 'message'; readonly of: MessageClass }
  | { readonly kind: 'list'; readonly of: MessageClass; readonly countMax: number };

/** The options that every property decorator accepts in addition to its rule. They appear in the API docs. */
export interface PropertyDocs {
  readonly description?: string;
  readonly example?: unknown;
  /** Whether the value may be `null`. Default false. */
  readonly nullable?: boolean;
  /** Whether the property may be omitted. Default false. */
  readonly optional?: boolean;
}

export interface PropertySpec {
  readonly name: string;
  readonly rule: PropertyRule;
  readonly docs: PropertyDocs;
}

/** Tags the class-validator rules that a `PropertyRule` generates, to distinguish them from a class's other rules. */
export const ruleContext: object = Object.freeze({});

const specsOf = new Map<MessageClass, PropertySpec[]>();

/** Registers a property of a message class. The property decorators call this when the class is defined. */
export function addPropertySpec(type: MessageClass, spec: PropertySpec): void {
  const own = specsOf.get(type);
  if (own === undefined) specsOf.set(type, [spec]);
  else own.push(spec);
}

/** Returns every class that declares decorated properties, with those properties. Inherited ones are not included. */
export function allPropertySpecs(): ReadonlyMap<MessageClass, readonly PropertySpec[]> {
  return specsOf;
}

/** The properties of a message class, inherited ones first. Empty for a class without property decorators. */
export function propertySpecsOf(type: MessageClass): readonly PropertySpec[] {
  const parent = Object.getPrototypeOf(type) as MessageClass | null;
  const inherited = typeof parent === 'function' && parent !== Function.prototype ? propertySpecsOf(parent) : [];
  return [...inherited, ...(specsOf.get(type) ?? [])];
}

/** Whether a value is a message class: one with property decorators of this library, own or inherited. */
export function isMessageClass(type: unknown): type is MessageClass {
  return typeof type === 'function' && propertySpecsOf(type as MessageClass).length > 0;
}

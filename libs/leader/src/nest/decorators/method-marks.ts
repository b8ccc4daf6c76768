/** A method decorator whose type makes a method with an incompatible signature a compile error. */
export type HookDecorator<Method> = <M extends Method>(
  target: object,
  property: string | symbol,
  descriptor: TypedPropertyDescriptor<M>,
) => void;

/**
 * A method decorator that appends `value` to a list. The list is stored under the method's name and on the function,
 * so it survives both a decorator that replaces the function and a mixin that copies it to another class.
 */
export function markMethod<T>(key: symbol, value: T): MethodDecorator {
  return (prototype, name, descriptor) => {
    // Decorators are applied from the bottom up, so prepend the value to keep the list in source order.
    const marks = [value, ...((Reflect.getOwnMetadata(key, prototype, name) ?? []) as readonly T[])];
    Reflect.defineMetadata(key, marks, prototype, name);
    Reflect.defineMetadata(key, marks, descriptor.value as object);
  };
}

/** Returns the values that `markMethod` stored for a method of `instance`. An overriding method inherits none. */
export function marksOf<T>(key: symbol, instance: object, name: string): readonly T[] {
  const declaring = declarerOf(instance, name);
  const method = (declaring as Readonly<Record<string, object>>)[name] as object;
  return (Reflect.getOwnMetadata(key, declaring, name) ?? Reflect.getMetadata(key, method) ?? []) as readonly T[];
}

function declarerOf(instance: object, name: string): object {
  const prototype = Object.getPrototypeOf(instance) as object;
  return Object.hasOwn(prototype, name) ? prototype : declarerOf(prototype, name);
}

/** Something that a decorator declares. `where` names the decorator and its place, for error messages. */
export interface Found<T> {
  readonly where: string;
  readonly group: string | undefined;
  readonly value: T;
}
